/**
 * The command `effect-gossip`.
 *
 * | exit code | meaning                                                                    |
 * | --------- | -------------------------------------------------------------------------- |
 * | 0         | success, or Ctrl-C has ended `dev`, `dashboard` or `watch`                 |
 * | 1         | the cluster has a problem, or has refused the request                      |
 * | 2         | the arguments are wrong                                                    |
 * | 3         | no node was found, or none has answered                                    |
 * | 130       | the command was interrupted, or `dev` had to kill a process                |
 * | 141       | the reader of an export or a backup has closed its pipe                    |
 */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as CliConfig from "effect/cli/CliConfig"
import * as Command from "effect/cli/Command"
import * as GlobalFlag from "effect/cli/GlobalFlag"
import * as Effect from "effect/Effect"
import { createRequire } from "node:module"
import { backup } from "./commands/backup.ts"
import { dashboard } from "./commands/dashboard.ts"
import { dev } from "./commands/dev.ts"
import { doctor } from "./commands/doctor.ts"
import { forget } from "./commands/forget.ts"
import { keygen } from "./commands/keygen.ts"
import { leases } from "./commands/leases.ts"
import { map } from "./commands/map.ts"
import { members } from "./commands/members.ts"
import { propagation } from "./commands/propagation.ts"
import { watch } from "./commands/watch.ts"
import { where } from "./commands/where.ts"
import { exitCodes } from "./failure.ts"
import * as Output from "./output.ts"

const command = Command.make("effect-gossip").pipe(
  Command.withDescription(
    "Shows a cluster of effect-gossip. It finds the nodes of this machine by itself, and others through --url.\n"
      + "  Exit codes: 0 success, 1 a problem in the cluster, 2 wrong arguments, 3 no node has answered."
  ),
  Command.withSubcommands([
    doctor,
    members,
    watch,
    leases,
    where,
    propagation,
    map,
    backup,
    forget,
    keygen,
    dashboard,
    dev
  ]),
  Command.withGlobalFlags([Output.Json])
)

const readVersion = Effect.sync((): string => createRequire(import.meta.url)("@effect-gossip/cli/package.json").version)

/** Runs the command with these arguments, prints its result or its error, and returns the exit code. */
export const run = (args: ReadonlyArray<string>): Effect.Effect<number, never, NodeServices> =>
  Effect.flatMap(readVersion, (version) => Command.runWith(command, { version })(args)).pipe(
    Effect.match({
      onSuccess: () => 0,
      onFailure: (error) => {
        if (error._tag === "Failure") return exitCodes[error.reason]
        const hasAskedForHelp = error._tag === "ShowHelp" && error.errors.length === 0
        return hasAskedForHelp ? 0 : exitCodes.Usage
      }
    }),
    Effect.provide([
      CliConfig.layer({ builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
      Output.layerPresenter
    ])
  )
