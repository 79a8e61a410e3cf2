/** Runs the attack with slow streams, which needs real sockets, in a network namespace of its own. */
import { Effect, Schema } from "effect"
import { execFile } from "node:child_process"
import * as path from "node:path"
import type { Claim, Result, Setting } from "./model.ts"

export const slowStreams: Claim = {
  name: "slow-streams",
  about: "keeps 135 unfinished requests of one host open at the seed, while a node joins",
  failsIn: ["member", "identities"]
}

/** The system cannot run a program in a new network namespace. */
export class NoNamespace extends Schema.TaggedError<NoNamespace>()("NoNamespace", { problem: Schema.String }) {}

const inNamespace = (...command: ReadonlyArray<string>) =>
  Effect.callback<string, NoNamespace>((resume, signal) => {
    execFile(
      "unshare",
      ["--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh", ...command],
      { signal },
      (error, stdout, stderr) =>
        resume(
          error ? Effect.fail(new NoNamespace({ problem: stderr.trim() || error.message })) : Effect.succeed(stdout)
        )
    )
  })

export const runSlowStreams = Effect.fnUntraced(function*(settings: ReadonlyArray<Setting>) {
  yield* inNamespace("true")
  const program = path.join(import.meta.dirname, "slowStreamsProcess.ts")
  return JSON.parse(yield* Effect.orDie(inNamespace(process.execPath, program, ...settings))) as ReadonlyArray<Result>
})
