/** The need for a declared place leaves ordinary programs working. Each process here has only the variables of its test. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { type Child, startCommand } from "../../tests/support/processes.ts"
import { freePort } from "../../tests/support/servers/freePort.ts"

type Variables = Record<string, string>

const laptop = { NODE_ENV: "development" }
const inMemory = { NODE_ENV: "production", GOSSIP_DISCOVERY: "local", GOSSIP_IN_MEMORY: "true" }

/** Waits for a process to succeed, and returns what it has printed after "GOT". */
const resultOf = Effect.fnUntraced(function*(child: Child) {
  assert.strictEqual(yield* child.ended, 0, yield* child.output)
  return /^GOT (.*)$/m.exec(yield* child.stdout)?.[1]
})

const stop = (child: Child) => Effect.andThen(child.signal("SIGTERM"), resultOf(child))

const makeMachine = Effect.gen(function*() {
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const start = (code: string, env: Variables = {}) =>
    startCommand(process.execPath, ["--input-type=module", "--eval", code], {
      cwd: Path.join(import.meta.dirname, ".."),
      env: { NODE_ENV: undefined, GOSSIP_LOCAL_DIRECTORY: folder, ...env }
    })
  return {
    start,
    run: (code: string, env?: Variables) => Effect.flatMap(start(code, env), resultOf),
    serve: (code: string, env?: Variables) => Effect.tap(start(code, env), (child) => child.wrote(/^UP$/m))
  }
})

const withPromises = (body: string) => `
  import { join } from "@effect-gossip/promises"
  const node = await join({ cluster: "place", maps: ["flags"] })
  const flags = node.map("flags")
  const untilSignal = () => new Promise((resolve) => { process.once("SIGTERM", resolve); console.log("UP") })
  ${body}
  await node.close()`

const withEffect = (App: string, body: string) => `
  import { Gossip, ReplicatedMap } from "@effect-gossip/core"
  import { NodeGossip } from "@effect-gossip/node"
  import { Effect, Schema } from "effect"
  ${App}
  const Main = App.layer.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "place" })))
  await Effect.gen(function*() { ${body} }).pipe(Effect.scoped, Effect.provide(Main), Effect.runPromise)`

const printSale = `console.log("GOT", await flags.get("sale"))`
const setSale = `await flags.set("sale", true)`

it.live("a program with a map fails without NODE_ENV, and names the remedies", () =>
  Effect.gen(function*() {
    const { start } = yield* makeMachine
    const child = yield* start(withPromises(setSale))
    assert.strictEqual(yield* child.ended, 1)
    assert.match(yield* child.stderr, /NODE_ENV=development.*GOSSIP_DIRECTORY.*GOSSIP_IN_MEMORY=true.*A script must/)
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("each run on a laptop begins with an empty map", () =>
  Effect.gen(function*() {
    const { run } = yield* makeMachine
    const program = withPromises(`${printSale}; ${setSale}`)
    assert.deepStrictEqual([yield* run(program, laptop), yield* run(program, laptop)], ["undefined", "undefined"])
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a program on a laptop runs again after a change of its schema", () =>
  Effect.gen(function*() {
    const { run } = yield* makeMachine
    const program = (schema: string, value: string) =>
      withEffect(
        `class App extends ReplicatedMap.Service()("Prices", { key: Schema.String, value: ${schema} }) {}`,
        `const prices = yield* App; console.log("GOT", (yield* prices.get("tea"))._tag); yield* prices.set("tea", ${value})`
      )
    yield* run(program("Schema.Int", "3"), laptop)
    assert.strictEqual(yield* run(program("Schema.Struct({ cents: Schema.Int })", "{ cents: 300 }"), laptop), "None")
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a laptop starts a cluster with a seed on localhost", () =>
  Effect.gen(function*() {
    const { run } = yield* makeMachine
    const port = String(yield* freePort)
    const seed = { GOSSIP_HOST: "127.0.0.1", GOSSIP_PORT: port, GOSSIP_SEEDS: `127.0.0.1:${port}` }
    assert.strictEqual(yield* run(withPromises(`${setSale}; ${printSale}`), { ...laptop, ...seed }), "true")
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a script without NODE_ENV reads a map, and brings no old data into a later cluster", () =>
  Effect.gen(function*() {
    const { run, serve } = yield* makeMachine
    const first = yield* serve(withPromises(`${setSale}; await untilSignal()`), inMemory)
    assert.strictEqual(yield* run(withPromises(printSale)), "true")
    yield* stop(first)
    const second = yield* serve(withPromises(`await untilSignal(); ${printSale}`), inMemory)
    yield* run(withPromises(printSale))
    assert.strictEqual(yield* stop(second), "undefined")
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a cache needs no place, and starts empty", () =>
  Effect.gen(function*() {
    const { run } = yield* makeMachine
    const program = withEffect(
      `import * as App from "@effect-gossip/services/GossipPersistence"
    import { Persistence } from "effect/persistence"`,
      `const store = yield* (yield* Persistence.BackingPersistence).make("users")
    console.log("GOT", yield* store.get("ada"))
    yield* store.set("ada", { isAdmin: true }, undefined)`
    )
    assert.deepStrictEqual([yield* run(program), yield* run(program)], ["undefined", "undefined"])
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("two workers without NODE_ENV replace two others together, and keep the data", () =>
  Effect.gen(function*() {
    const { serve } = yield* makeMachine
    const worker = withPromises(
      `await flags.set(node.name, true); await untilSignal(); console.log("GOT", (await flags.keys()).length)`
    )
    const old = yield* Effect.replicateEffect(serve(worker, laptop), 2, { concurrency: 2 })
    const next = yield* Effect.replicateEffect(serve(worker), 2, { concurrency: 2 })
    yield* Effect.forEach(old, stop, { concurrency: 2 })
    assert.deepStrictEqual(yield* Effect.forEach(next, stop, { concurrency: 2 }), ["4", "4"])
  }).pipe(Effect.provide(NodeServices.layer)))
