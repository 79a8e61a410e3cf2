/** `pnpm example:slots` starts the six processes, prints their logs, and says what to try. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { CliConfig, CliError, Command, Flag, GlobalFlag } from "effect/cli"
import * as Console from "effect/Console"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { ChildProcess } from "effect/process"
import * as Runtime from "effect/Runtime"
import * as Schema from "effect/Schema"
import * as Stdio from "effect/Stdio"
import * as Stream from "effect/Stream"
import { portOf } from "./commands.ts"
import { type Name, names } from "./slots.ts"

const program = Effect.fnUntraced(function*({ port }: { readonly port: number }) {
  const directory = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped({ prefix: "slots-" })
  const pids = new Map<Name, number>()
  let isRunning = false

  /** Starts a process. Returns an effect that waits until it is ready, and fails if it ends first. */
  const start = Effect.fnUntraced(function*(name: Name) {
    const args = [`${import.meta.dirname}/server.ts`, name, String(port), directory]
    const child = yield* ChildProcess.make(process.execPath, args, { killSignal: "SIGKILL" })
    pids.set(name, child.pid)
    yield* Console.log(`${name} starts on port ${portOf(name, port)}, with pid ${child.pid}`)

    const ready = yield* Deferred.make<void, CliError.UserError>()
    const onEnd = Effect.gen(function*() {
      pids.delete(name)
      if (isRunning) return yield* Console.log(`${name} has ended. Press Enter to start it again`)
      const userMessage = `${name} could not start. If its port is in use, choose other ports with --port`
      yield* Deferred.fail(ready, new CliError.UserError({ cause: name, userMessage }))
    })
    yield* Stream.splitLines(Stream.decodeText(child.all)).pipe(
      Stream.runForEach((line) => line === "is ready" ? Deferred.succeed(ready, undefined) : Console.log(name, line)),
      Effect.andThen(onEnd),
      Effect.forkScoped
    )
    return ready
  })

  yield* Effect.forEach(yield* Effect.forEach(names, start), Deferred.await, { concurrency: "unbounded" })
  isRunning = true

  const cli = `redis-cli -c -p ${portOf("b1", port)}`
  const step = (command: string, comment: string) => `  ${command.padEnd(cli.length + 17)}# ${comment}`
  yield* Console.log(`
The cluster is ready. It is for learning, and keeps its keys only in memory.
Each node stores its epochs and its vote in ${directory}.

Try this in another terminal:

${step(`${cli} SET drink tea`, "b1 redirects the client to a1")}
${step(`${cli} CLUSTER NODES`, "three primaries, three replicas")}
${step(`kill -9 ${pids.get("a1")}`, "kills a1: watch the election here")}
${step(`${cli} GET drink`, "after the election, a2 answers")}

Then press Enter here: a1 starts again, and becomes a replica. Ctrl-C ends all.
`)

  const { stdin } = yield* Stdio.Stdio
  yield* Stream.runForEach(stdin, () => Effect.forEach(names.filter((name) => !pids.has(name)), start))
  return yield* Effect.never
}, Effect.scoped)

const port = Flag.Int("port").pipe(
  Flag.withSchema(Schema.Int.check(Schema.isBetween({ minimum: 1024, maximum: 55_530 }))),
  Flag.withDescription("First of six ports. The bus adds 10000. Default: 7001"),
  Flag.withDefault(7001)
)

/** Treats Ctrl-C as a normal end, so that a package manager does not report an error. */
const teardown: Runtime.Teardown = (exit, end) => Runtime.defaultTeardown(exit, (code) => end(code === 130 ? 0 : code))

Command.make("example:slots", { port }, program).pipe(
  Command.run({ version: "0.1.0" }),
  Effect.provide([NodeServices.layer, CliConfig.layer({ builtIns: [GlobalFlag.Help] })]),
  NodeRuntime.runMain({ teardown })
)
