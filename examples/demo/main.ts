/**
 * The demo: a cluster of processes that spreads a rumor, loses a process, and repairs its data.
 *
 *     npx --yes pnpm@12.32.0 demo --help
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Command } from "effect/cli"
import * as Effect from "effect/Effect"
import * as Runtime from "effect/Runtime"
import { command, Services } from "./command.ts"

/** Treats Ctrl-C as a normal end of the demo, so that a package manager does not report an error. */
const teardown: Runtime.Teardown = (exit, end) => Runtime.defaultTeardown(exit, (code) => end(code === 130 ? 0 : code))

// A closed pipe, as in `demo | head`, ends the demo as Ctrl-C does.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => process.emit("SIGINT"))

command.pipe(Command.run({ version: "0.1.0" }), Effect.provide(Services), NodeRuntime.runMain({ teardown }))
