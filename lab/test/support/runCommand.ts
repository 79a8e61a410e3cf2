/** Runs `pnpm lab` in tests. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Cause from "effect/Cause"
import { Command } from "effect/cli"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as TestConsole from "effect/testing/TestConsole"
import { command } from "../../src/command.ts"

/** Runs the command in this process, which is faster than starting a new process. Returns the output. */
export const runCommand = (...args: ReadonlyArray<string>) =>
  Effect.gen(function*() {
    const exit = yield* Effect.exit(Command.runWith(command, { version: "test" })(args))
    const errors = yield* TestConsole.errorLines
    return {
      isSuccess: Exit.isSuccess(exit),
      stdout: (yield* TestConsole.logLines).join("\n"),
      stderr: [...errors, ...Exit.isFailure(exit) ? [Cause.pretty(exit.cause)] : []].join("\n")
    }
  }).pipe(Effect.provide(Layer.merge(NodeServices.layer, TestConsole.layer)))
