/**
 * `pnpm test:ops`: runs real processes through faults that `doctor` must name, on the networks of several platforms, and
 * through deploys that must keep the data.
 *
 * The script of this name in `package.json` runs this file in a new network namespace. Arguments choose among the parts.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import { ignoreShellVariables } from "../support/shellVariables.ts"
import { dnsOutage, rollback } from "./deploys.ts"
import { runFaults, runParts } from "./faults.ts"
import { platforms } from "./networks.ts"

ignoreShellVariables()

runFaults({ program: `${import.meta.dirname}/application.ts`, lineInSplit: /member a at \S+ died/ }).pipe(
  Effect.andThen(runParts({ platforms })),
  Effect.andThen(runParts({ dnsOutage, rollback })),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
