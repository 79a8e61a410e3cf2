/**
 * Three processes hold the same feature flags. Each change reaches all processes, and is still there after the
 * processes are killed and restarted.
 *
 *     npx --yes pnpm@12.21.0 example:feature-flags --help
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Cause from "effect/Cause"
import { Command } from "effect/cli"
import * as Clock from "effect/Clock"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { FetchHttpClient, HttpClient, HttpClientRequest } from "effect/http"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Runtime from "effect/Runtime"
import * as Schedule from "effect/Schedule"
import * as NodePath from "node:path"
import { spawned } from "../spawned.ts"
import * as Node from "./node.ts"

// -----------------------------------------------------------------------------
// processes
// -----------------------------------------------------------------------------

interface Process {
  readonly name: string
  /** Gossip address of the process's node. */
  readonly address: string
  /** URL of the process's HTTP API. */
  readonly url: string
  readonly kill: Effect.Effect<void>
}

const start = Effect.fnUntraced(function*(
  name: string,
  directory: string,
  { port = "0", seeds }: { readonly port?: string | undefined; readonly seeds: ReadonlyArray<Process> }
) {
  const { kill, wrote } = yield* spawned(name, [
    import.meta.filename,
    "node",
    ...["--name", name, "--directory", NodePath.join(directory, name), "--port", port],
    ...["--attended", "--log-level", "warn"],
    ...seeds.flatMap(({ address }) => ["--seed", address])
  ])
  const [, address, url] = yield* wrote(/gossip address (\S+), API at (\S+)/)
  return { name, address: address!, url: url!, kill: Effect.orDie(kill) } satisfies Process
})

/** Starts a killed process again at its old address. */
const restart = (process: Process, directory: string, seeds: ReadonlyArray<Process>) =>
  start(process.name, directory, { port: process.address.split(":").at(-1), seeds })

// -----------------------------------------------------------------------------
// requests
// -----------------------------------------------------------------------------

const send = Effect.fnUntraced(function*(request: HttpClientRequest.HttpClientRequest) {
  const client = yield* HttpClient.HttpClient
  const response = yield* client.execute(request)
  return { status: response.status, body: yield* response.text }
})

/** Sends a request to a process, and prints the request and the response. */
const show = Effect.fnUntraced(function*(process: Process, method: "GET" | "PUT" | "DELETE", path: string, body = "") {
  const startedAt = yield* Clock.currentTimeMillis
  const request = HttpClientRequest.make(method)(`${process.url}${path}`)
  const response = yield* send(body === "" ? request : HttpClientRequest.bodyText(request, body, "application/json"))
  const duration = (yield* Clock.currentTimeMillis) - startedAt
  yield* Console.log(`  ${process.name}: ${method} ${path}${body === "" ? "" : ` ${body}`}`)
  yield* Console.log(`     ${response.status} ${response.body} (${duration} ms)`)
})

/** Waits until a process returns this body. */
const until = Effect.fnUntraced(function*(process: Process, path: string, body: string) {
  yield* send(HttpClientRequest.get(`${process.url}${path}`)).pipe(
    Effect.repeat({ until: (response) => response.body === body, schedule: Schedule.spaced("50 millis") }),
    Effect.timeoutOrElse({
      duration: "20 seconds",
      orElse: () => Effect.fail(new Error(`GET ${path} at ${process.name} did not return ${body} within 20 s`))
    })
  )
})

const showOnce = (process: Process, path: string, body: string) =>
  Effect.andThen(until(process, path, body), show(process, "GET", path))

// -----------------------------------------------------------------------------
// demo
// -----------------------------------------------------------------------------

const demo = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const directory = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-flags-" })
  const title = (text: string) => Console.log(`\n${text}`)

  yield* Console.log("Three processes start, each with its own directory.")
  const a = yield* start("a", directory, { seeds: [] })
  const [b, c] = yield* Effect.all([
    start("b", directory, { seeds: [a] }),
    start("c", directory, { seeds: [a] })
  ], { concurrency: "unbounded" })
  for (const process of [a, b, c]) yield* until(process, "/members", `{"a":"Alive","b":"Alive","c":"Alive"}`)
  yield* Console.log("  all processes know each other")

  yield* title("Process a sets a flag and waits until all processes have it.")
  yield* show(a, "PUT", "/flags/dark-mode?stable=10s", `{"on":true,"share":0.25}`)
  for (const process of [b, c]) yield* show(process, "GET", "/flags/dark-mode")

  yield* title("Process b sets another flag. Invalid flags are refused.")
  yield* show(b, "PUT", "/flags/checkout-v2", `{"on":true}`)
  yield* show(b, "PUT", "/flags/checkout-v2", `{"on":"yes"}`)
  yield* show(b, "PUT", "/flags/Checkout", `{"on":true}`)
  for (const process of [a, c]) {
    yield* showOnce(process, "/flags", `{"checkout-v2":{"on":true},"dark-mode":{"on":true,"share":0.25}}`)
  }

  yield* title("Process c is killed. The others delete one flag and set one, and c does not have these changes.")
  yield* c.kill
  yield* show(a, "DELETE", "/flags/dark-mode")
  yield* show(b, "PUT", "/flags/new-search?stable=1s", `{"on":false}`)

  yield* title("Process c starts again. It reads its stored flags, and gets the changes that it missed.")
  const c2 = yield* restart(c, directory, [a, b])
  yield* showOnce(c2, "/flags", `{"checkout-v2":{"on":true},"new-search":{"on":false}}`)
  yield* show(a, "PUT", "/flags/beta?stable=10s", `{"on":true}`)

  yield* title("All processes are killed. Process b starts alone, and reads all flags from its directory.")
  for (const process of [a, b, c2]) yield* process.kill
  const b2 = yield* restart(b, directory, [])
  yield* show(b2, "GET", "/flags")
})

const Services = Layer.mergeAll(
  NodeServices.layer,
  FetchHttpClient.layer,
  Layer.succeed(Logger.LogToStderr, true)
)

const printError = (cause: Cause.Cause<unknown>) => {
  const error = Cause.squash(cause)
  // the command line reports its own errors
  if (Cause.hasInterruptsOnly(cause) || !Runtime.getErrorReported(error)) return Effect.void
  if (Cause.hasDies(cause)) return Console.error(Cause.pretty(cause))
  const reason = error instanceof Error && error.message === "" && error.cause instanceof Error
    ? error.cause.message
    : ""
  return Console.error(`${String(error)}${reason === "" ? "" : `: ${reason}`}`)
}

Command.make("feature-flags", {}, () =>
  demo.pipe(
    Effect.scoped,
    Effect.andThen(Console.log("\nAll processes have ended.")),
    Effect.onInterrupt(() => Console.error("\nInterrupted. All processes have ended."))
  )).pipe(
    Command.withDescription(`Feature flags that three processes share, each with an HTTP API.

  Without a subcommand, the example starts three processes on this machine, sets and
  deletes flags, kills processes and starts them again. It prints all requests and
  responses. Ctrl-C ends it with all its processes. The subcommand "node" runs one node.`),
    Command.withSubcommands([Node.command]),
    Command.run({ version: "0.1.0" }),
    Effect.tapCause(printError),
    Effect.provide(Services),
    NodeRuntime.runMain({ disableErrorReporting: true })
  )
