#!/usr/bin/env node
/** The process of the command. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Runtime from "effect/Runtime"
import * as Cli from "../Cli.ts"

// a closed terminal or pipe ends the command in order, so that `dev` still stops its processes
const stop = () => process.emit("SIGTERM", "SIGTERM")
process.on("SIGHUP", stop)
process.stdout.on("error", stop)

/** A pipe may not have taken all output yet. */
const exitAfterOutput = (code: number) => process.stdout.write("", () => process.exit(code))

NodeRuntime.runMain(Effect.provide(Cli.run(process.argv.slice(2)), NodeServices.layer), {
  teardown: (exit) =>
    Exit.isSuccess(exit) ? exitAfterOutput(Number(exit.value)) : Runtime.defaultTeardown(exit, exitAfterOutput)
})
