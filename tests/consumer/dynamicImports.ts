/**
 * Tries each dynamic import of the library under `tsx` in a CommonJS project.
 *
 * There, a static `import` becomes a `require`, but `import()` still loads an ES module. That module gets a second copy
 * of Effect and of our packages. The second copy cannot read a `Redacted` of the first, and it has its own classes and
 * its own default registry of metrics.
 */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import { findFiles, read } from "../support/layout.ts"
import { run } from "../support/processes.ts"
import { makeAuthority } from "../support/servers/certificates.ts"
import { freePort } from "../support/servers/freePort.ts"
import { variables } from "./command.ts"
import { tool, write } from "./steps.ts"

/** Fails if the sources that match `pattern` have other dynamic imports than `known`, so that a new one gets a test. */
export const checkAllKnown = (pattern: string, known: ReadonlyArray<string>): void => {
  const found = findFiles(pattern).flatMap((file) => [...read(file).matchAll(/\bimport\("(.+?)"\)/g)])
  Assert.deepEqual(
    new Set(found.map(([, specifier]) => specifier)),
    new Set(known),
    "The dynamic imports have changed. Try each new one under tsx in a CommonJS project, and update this list"
  )
}

/** Runs a program in a CommonJS subfolder of `project`, where it finds the installed packages. Returns its output. */
export const runInCommonJs = Effect.fnUntraced(
  function*(project: string, program: string, env: Record<string, string> = {}) {
    const fs = yield* FileSystem.FileSystem
    const cwd = yield* fs.makeTempDirectoryScoped({ directory: project })
    yield* write(cwd, "package.json", "{}")
    yield* write(cwd, "main.ts", program)
    const options = { cwd, env: { ...variables(project), ...env } }
    return yield* run(process.execPath, [tool("tsx/dist/cli.mjs"), "main.ts"], options)
  },
  Effect.scoped,
  Effect.timeout("1 minute")
)

const imports = [
  "./httpHandler.ts",
  "@effect-gossip/core/Heartbeat",
  "@effect-gossip/core/ClusterBus",
  "./sharedDirectory.ts",
  "node:sqlite",
  "./internal/tls/transport.ts",
  "./PortableCipher.ts",
  "./internal/page.ts",
  // Only the executable has these imports, and it always runs as an ES module.
  "./run.ts",
  "../dashboardServer.ts",
  // No program below tries this import of the testkit, because only Vitest runs that module.
  "@effect/platform-node/NodeFileSystem"
]

/** Reads the metrics and the status at the HTTP port, and the metrics at the local socket. */
const serving = `import { NodeGossip } from "@effect-gossip/node"
import { Effect, Metric } from "effect"
import { globSync } from "node:fs"
import { get } from "node:http"
import { text } from "node:stream/consumers"

const { GOSSIP_HTTP_PORT: port, GOSSIP_HTTP_TOKEN: token, GOSSIP_LOCAL_DIRECTORY: folder } = process.env
const request = (options) => Effect.promise(() => new Promise((resolve) => get(options, resolve)).then(text))

Effect.gen(function*() {
  yield* Metric.update(Metric.counter("orders_total"), 3)
  const server = { host: "127.0.0.1", port, headers: { authorization: "Bearer " + token } }
  console.log(yield* request({ ...server, path: "/metrics" }))
  console.log(yield* request({ ...server, path: "/status" }))
  const [socketPath] = globSync(folder + "/**/*.sock")
  const metrics = yield* request({ socketPath, path: "/metrics" })
  console.log("the socket has metrics:", metrics.includes("orders_total"))
}).pipe(Effect.provide(NodeGossip.layer({ cluster: "serving" })), Effect.runPromise)
`

/** Returns a program that starts the nodes "a" and "b" with the function `node`. "b" prints what "a" has written. */
const twoNodes = (
  node: string
) => `import { Gossip, Membership, MemoryTransport, ReplicatedMap, SealedTransport, Swim } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Layer, Option, Redacted, Schema } from "effect"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

${node}
const start = (name) => Layer.build(Layer.fresh(Gossip.provideNode(Prices.layer, node(name))))

Effect.gen(function*() {
  yield* Effect.provideContext(Prices.use((prices) => prices.set("tea", 3)), yield* start("a"))
  const b = yield* start("b")
  yield* Effect.provideContext(Membership.Membership.use((membership) => membership.awaitMembers(2)), b)
  const price = yield* Effect.provideContext(Prices.use((prices) => prices.get("tea")), b)
  console.log("price:", Option.getOrNull(price))
}).pipe(Effect.scoped, Effect.runPromise)
`

const withOptions = (options: object) =>
  twoNodes(`const node = (name) => NodeGossip.layer({ name, ...${JSON.stringify(options)} })`)

/** Without `NodeGossip`, nothing provides a `Cipher`, so the sealed transport loads the portable one. */
const withPortableCipher = twoNodes(`const Network = Layer.succeed(
  MemoryTransport.MemoryNetwork,
  MemoryTransport.makeNetwork()
)
const key = Redacted.make(Buffer.alloc(32, "a key for the tests").toString("base64"))
const node = (name) =>
  Gossip.layer({ name, seeds: ["10.0.0.1:1"] }).pipe(
    Layer.provide(Swim.layer()),
    Layer.provide(SealedTransport.layer({ keys: key })),
    Layer.provide(MemoryTransport.layer({ address: name === "a" ? "10.0.0.1:1" : "10.0.0.2:1" })),
    Layer.provide(Network)
  )`)

/** Starts two nodes with the same variables, and prints the error. */
const failingStart = `import { NodeGossip } from "@effect-gossip/node"
import { Console, Effect, Layer } from "effect"

const start = Effect.suspend(() => Layer.build(Layer.fresh(NodeGossip.layer({ cluster: "failing" }))))
Effect.all([start, start]).pipe(Effect.catch(({ message }) => Console.log(message)), Effect.scoped, Effect.runPromise)
`

const dashboard = `import { Dashboard } from "@effect-gossip/dashboard"
import { Effect, Redacted } from "effect"
import { HttpRouter } from "effect/http"

const token = "a-token-for-the-tests"
const Routes = Dashboard.layerFrom({ overview: Effect.never }, { token: Redacted.make(token) })
const { dispose, handler } = HttpRouter.toWebHandler(Routes)
handler(new Request("http://localhost/dashboard", { headers: { authorization: "Bearer " + token } }))
  .then((response) => response.text())
  .then((page) => console.log("has the page:", page.includes("Who sees whom")))
  .then(dispose)
`

export const check = Effect.fnUntraced(function*(project: string) {
  checkAllKnown("packages/*/src/**/*.ts", imports)

  const http = { GOSSIP_HTTP_PORT: `${yield* freePort}`, GOSSIP_HTTP_TOKEN: "a-token-for-the-tests" }
  const served = yield* runInCommonJs(project, serving, http)
  Assert.match(served, /^gossip_members\{/m)
  Assert.match(served, /^orders_total 3$/m)
  Assert.match(served, /"cluster":"serving"/)
  Assert.match(served, /the socket has metrics: true/)

  const tls = (yield* makeAuthority).issue("member")
  const programs = [
    withOptions({ cluster: "heartbeat", membership: "heartbeat" }),
    withOptions({ cluster: "bus", membership: "cluster-bus" }),
    withOptions({ cluster: "disk", directory: "data" }),
    withOptions({ cluster: "tls", tls }),
    withPortableCipher
  ]
  const laptop = { NODE_ENV: "development" }
  for (const program of programs) Assert.match(yield* runInCommonJs(project, program, laptop), /price: 3/)

  // An error of the second copy must also name the variable that has caused it.
  const tlsFiles = { GOSSIP_TLS_CERT: tls.cert, GOSSIP_TLS_KEY: tls.key, GOSSIP_TLS_CA: tls.ca }
  const samePort = { ...tlsFiles, GOSSIP_PORT: `${yield* freePort}` }
  Assert.match(yield* runInCommonJs(project, failingStart, samePort), /GOSSIP_PORT/)
  Assert.match(
    yield* runInCommonJs(project, failingStart, { GOSSIP_DIRECTORY: "main.ts" }),
    /GOSSIP_DIRECTORY.*main\.ts/
  )

  Assert.match(yield* runInCommonJs(project, dashboard), /has the page: true/)
}, Effect.scoped)
