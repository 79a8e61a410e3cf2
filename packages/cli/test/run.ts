import * as NodeServices from "@effect/platform-node/NodeServices"
import { ConfigProvider, Console, Effect } from "effect"
import { TerminalCapabilities } from "effect/cli"
import * as Cli from "../src/internal/cli.ts"

/** Runs the command in this process, without colours. */
export const run = Effect.fnUntraced(function*(...args: ReadonlyArray<string>) {
  const out: Array<string> = []
  const err: Array<string> = []
  const code = yield* Cli.run(args).pipe(
    Effect.provideService(Console.Console, {
      ...console,
      log: (line) => out.push(line),
      error: (line) => err.push(line)
    }),
    Effect.provideService(TerminalCapabilities.TerminalCapabilities, {
      canColor: false,
      canAnimate: false,
      canPrompt: false
    }),
    // the default provider keeps the variables of the first test file of this worker
    Effect.provideService(ConfigProvider.ConfigProvider, ConfigProvider.fromEnv()),
    Effect.provide(NodeServices.layer)
  )
  return { code, out: out.join("\n"), err: err.join("\n") }
})
