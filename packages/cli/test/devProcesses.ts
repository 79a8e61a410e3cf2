/** Starts `dev` with real processes, and runs other commands against them. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import * as Path from "node:path"
import { canFindProcesses, start } from "../../../tests/support/processes.ts"
import { run } from "./run.ts"

/** `fixture` is the name of a file in `fixtures`, or an absolute path. */
export const dev = Effect.fnUntraced(function*(fixture: string, ...args: ReadonlyArray<string>) {
  const command = yield* start(
    Path.join(import.meta.dirname, "../src/internal/main.ts"),
    ["dev", "--dashboard-port", "0", ...args, Path.resolve(import.meta.dirname, "fixtures", fixture)]
  )
  // a failed test must not leave the processes behind
  yield* Effect.addFinalizer(() =>
    Effect.flatMap(
      command.living,
      Effect.forEach((pid) => Effect.ignore(Effect.try(() => process.kill(Number(pid), "SIGKILL"))))
    )
  )
  return command
})

/** Repeats a command until its result passes the check. */
export const until = (isDone: (result: any, code: number) => boolean, ...args: ReadonlyArray<string>) =>
  run(...args, "--json").pipe(
    Effect.map(({ code, out }) => ({ code, result: out && JSON.parse(out) })),
    Effect.repeat({
      until: ({ code, result }) => result !== "" && isDone(result, code),
      schedule: Schedule.spaced(300)
    }),
    Effect.map(({ result }) => result),
    Effect.timeoutOrElse({
      duration: "1 minute",
      orElse: () =>
        Effect.map(run(...args), ({ err, out }) => assert.fail(`${args.join(" ")} still prints:\n${out}${err}`))
    })
  )

export const test = <E>(title: string, body: Effect.Effect<void, E, Effect.Services<ReturnType<typeof dev>>>) =>
  it.live.runIf(canFindProcesses)(title, () => body.pipe(Effect.scoped, Effect.provide(NodeServices.layer)))
