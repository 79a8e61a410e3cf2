/** Runs the command `effect-gossip` in this process. It handles signals, and sets the exit code. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Runtime from "effect/Runtime"
import * as Cli from "./cli.ts"
import * as Interruption from "./interruption.ts"
import * as StandardOutput from "./standardOutput.ts"

/** Exits after all output is written, because writes to a pipe may still be pending. */
const exitAfterOutput = (code: number): void => {
  if (StandardOutput.currentState() === "Open") process.stdout.write("", () => process.exit(code))
  else process.exit(code)
}

/** A shell reports this code for a process that SIGPIPE has ended. */
const closedOutputCode = 141

/** This is a function, because the package declares no side effects, so a bundler drops a module without a used export. */
export const run = (): void => {
  // Treat a closed terminal or pipe like SIGTERM. The command then shuts down normally, so `dev` stops its processes.
  const stop = () => process.emit("SIGTERM", "SIGTERM")
  process.on("SIGHUP", stop)
  process.stdout.on("error", stop)
  // Ignore the second SIGINT. After Ctrl-C, this process gets one SIGINT from the terminal, and a package manager
  // forwards another one. The second may arrive after `runMain` has removed its own listener, and would then kill the
  // process.
  process.once("SIGINT", () => process.once("SIGINT", () => {}))

  NodeRuntime.runMain(Effect.provide(Cli.run(process.argv.slice(2)), NodeServices.layer), {
    teardown: (exit) => {
      if (Exit.isSuccess(exit)) exitAfterOutput(Number(exit.value))
      else if (Interruption.isNormalEnd(exit)) exitAfterOutput(0)
      else if (StandardOutput.currentState() === "Closed") exitAfterOutput(closedOutputCode)
      else Runtime.defaultTeardown(exit, exitAfterOutput)
    }
  })
}
