/** `pnpm lab attack`: checks that each attack succeeds without its defence, and fails with it. */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { TargetMissed } from "../shared/checks.ts"
import { int, json, oneOrAll, print, seed, threads } from "../shared/flags.ts"
import * as Pool from "../shared/pool.ts"
import { attacks, task } from "./attacks.ts"
import { settings } from "./model.ts"
import { figuresOf, type Run, summaryOf, tableOf } from "./report.ts"

const names = attacks.map(({ name }) => name)

const command = Command.make(
  "attack",
  {
    only: oneOrAll("only", "The attacks to run", names),
    frames: int("frames", "Mutated frames in each setting", { min: 100, max: 1_000_000, default: 5000 }),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ frames, json, only, seed, threads }) {
    const chosen = attacks.filter(({ name }) => only.includes(name))
      .flatMap((claim) => settings.map((setting) => ({ claim, setting })))
    const results = yield* Pool.runAll(
      task,
      chosen.map(({ claim, setting }) => ({ name: claim.name, trial: { setting, seed, frames } })),
      { threads, unit: "cluster" }
    )
    const runs: Array<Run> = chosen.map((run, index) => ({ ...run, result: results[index]! }))
    const figures = figuresOf(runs)
    yield* print([tableOf(runs)], { seed, frames, ...figures }, json, summaryOf(figures))
    if (!figures.holds) return yield* new TargetMissed()
  })
).pipe(
  Command.withDescription(`Run each attack against a new cluster in three settings: see docs/reference/security.md.

    defences off  no keys, and no other defence. Each attack must succeed
    no keys       the default configuration
    keys          the attacker lacks the cluster key. Each attack must fail

  If a result is unexpected, the exit status is 1, and "holds" in the JSON is false.

  All attacks run in the simulator.`),
  Command.withShortDescription("Run attacks against a cluster, with and without its defences"),
  Command.withExamples([
    { command: "lab attack --only takeover", description: "One attack" },
    { command: "lab attack --json", description: "All attacks, for a script" }
  ])
)

/** The commands that attack a cluster. */
export const commands = [command] as const
