/** `pnpm bench zones`: counts the bytes between three simulated zones, with and without the option `zone`. */
import { ReplicatedMap, Topic } from "@effect-gossip/core"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Array, Effect, Layer, Random, Record, Schema, Stream } from "effect"
import { Command, Flag } from "effect/cli"
import { allHold, checksTable, progress, report, verdict } from "../shared/checks.ts"
import { int, json } from "../shared/flags.ts"
import { format, max } from "../shared/statistics.ts"

class Values extends ReplicatedMap.Service<Values>()("app/M", { key: Schema.String, value: Schema.String }) {}
class News extends Topic.Service<News>()("app/T", {
  payload: Schema.Struct({ at: Schema.Finite, body: Schema.Uint8Array })
}) {}

interface Options {
  /** Nodes in each zone. */
  readonly nodes: number
  readonly seed: string
}

const zones = 3

/** A name as in a `Deployment` of Kubernetes. */
const podName = (index: number) =>
  `api-7d9f8c6b54-${(Math.imul(index + 1, 2654435761) >>> 0).toString(36).padStart(7, "0").slice(-5)}`

/**
 * The bytes that a provider bills. A datagram has 28 B of headers and 32 B of seal. A write has 18 B of seal, and each
 * of its segments has 52 B of headers and half an ACK. A connection has seven empty segments and a handshake.
 */
const billed = {
  datagram: (size: number) => size + 60,
  write: (size: number) => size + 18 + 78 * Math.ceil(size / 1448),
  connection: 7 * 56 + 200
}

// -----------------------------------------------------------------------------
// the cluster
// -----------------------------------------------------------------------------

type Sim = Simulation.Simulation<Values | News>
type Names = ReadonlyArray<string>

/** The nodes take the zones in turn. */
const zoneAt = (index: number): number => index % zones

const zonesByAddress = (sim: Sim) => new Map(sim.nodes.map(({ address }, index) => [address, zoneAt(index)]))

const publish = (sim: Sim, name: string, size: number) =>
  sim.on(name, News.use((news) => news.publish({ at: sim.now(), body: new Uint8Array(size) })))

const write = (sim: Sim, name: string, key: string, size: number) =>
  sim.on(name, Values.use((values) => values.set(key, String(sim.now()).padEnd(size))))

/** Starts nodes at the same time, and waits until they can read the map. */
const start = (sim: Sim, names: Names) =>
  Effect.forEach(
    names,
    (name) => Effect.andThen(sim.start(name), sim.on(name, Values.use((values) => values.get("key")))),
    { concurrency: "unbounded" }
  )

const awaitAgreement = (sim: Sim) => sim.until(sim.isAgreed, { atMost: "2 minutes", every: "200 millis" })

const anyOf = (names: Names) => Effect.map(Random.nextIntBetween(0, names.length - 1), (index) => names[index]!)

/** Puts 1 ms between the zones, and starts a cluster in which each node has written once. */
const formCluster = Effect.fnUntraced(function*(sim: Sim, names: Names) {
  const addressesIn = (zone: number) =>
    sim.nodes.filter((_, index) => zoneAt(index) === zone).map(({ address }) => address)
  for (let zone = 0; zone < zones; zone++) {
    yield* sim.network.setLink(addressesIn(zone), addressesIn((zone + 1) % zones), { latency: 1 })
  }
  yield* start(sim, names)
  yield* awaitAgreement(sim)
  for (const name of names) yield* write(sim, name, name, 1)
  yield* sim.advance("30 seconds")
})

/** Counts the billed bytes between the zones until the scope closes. Returns a function that reads the total. */
const countBytes = Effect.fnUntraced(function*(sim: Sim) {
  const zoneOf = zonesByAddress(sim)
  let bytes = 0
  yield* sim.network.observe((event) => {
    if (event._tag !== "DatagramSent" && event._tag !== "ConnectionDataSent" && event._tag !== "ConnectionOpened") {
      return
    }
    if (zoneOf.get(event.from) === zoneOf.get(event.to)) return
    if (event._tag === "ConnectionOpened") bytes += billed.connection
    else if (event._tag === "ConnectionDataSent") bytes += billed.write(event.bytes)
    else bytes += billed.datagram(event.payload.length)
  })
  return () => bytes
})

// -----------------------------------------------------------------------------
// the scenarios
// -----------------------------------------------------------------------------

const measureWrites = Effect.fnUntraced(function*(sim: Sim, names: Names) {
  const writes = 200
  const bytes = yield* countBytes(sim)
  for (let index = 0; index < writes; index++) {
    yield* write(sim, yield* anyOf(names), `k${index % 50}`, 100)
    yield* sim.advance("100 millis")
  }
  return bytes() / writes
}, Effect.scoped)

const measureMessages = Effect.fnUntraced(function*(sim: Sim, names: Names) {
  const messages = 2000
  const bytes = yield* countBytes(sim)
  for (let index = 0; index < messages; index++) {
    if (index > 0) yield* sim.advance("5 millis")
    yield* publish(sim, yield* anyOf(names), 200)
  }
  yield* sim.advance("2 seconds")
  return bytes() / messages
}, Effect.scoped)

/** Fills the map, and replaces a quarter of the nodes at a time. It keeps the list `live` up to date. */
const measureDeploy = Effect.fnUntraced(function*(sim: Sim, live: Array<string>, replacements: Names) {
  const keys = Array.makeBy(5000, (index) => `key-${index}`)
  yield* sim.on(live[0]!, Values.use(({ set }) => Effect.forEach(keys, (key) => set(key, key.padEnd(200)))))
  yield* sim.advance("90 seconds")
  const bytes = yield* countBytes(sim)
  for (const quarter of Array.chunksOf(replacements, Math.ceil(replacements.length / 4))) {
    yield* start(sim, quarter)
    live.push(...quarter)
    const replaced = live.splice(0, quarter.length)
    yield* Effect.forEach(replaced, (name) => sim.stop(name), { concurrency: "unbounded" })
    yield* sim.advance("2 seconds")
  }
  yield* awaitAgreement(sim)
  return bytes()
}, Effect.scoped)

/** Publishes a large message, and returns the last node of zone 1 that gets it from another zone. */
const findGateway = Effect.fnUntraced(function*(sim: Sim, publisher: string) {
  const size = 1000
  const zoneOf = zonesByAddress(sim)
  const receivers: Array<string> = []
  yield* sim.network.observe((event) => {
    if (event._tag !== "DatagramSent" || event.payload.length <= size) return
    if (zoneOf.get(event.from) !== 1 && zoneOf.get(event.to) === 1) receivers.push(event.to)
  })
  yield* publish(sim, publisher, size)
  yield* sim.advance("50 millis")
  return sim.nodes.find(({ address }) => address === receivers.at(-1))!.name
}, Effect.scoped)

/** Crashes the gateway of a zone, and measures the messages that follow. */
const measureCrash = Effect.fnUntraced(function*(sim: Sim, publisher: string) {
  const messages = 200
  yield* sim.advance("10 seconds")
  yield* sim.crash(yield* findGateway(sim, publisher))
  const delays: Array<number> = []
  const recordDelays = News.use((news) =>
    news.listen({ onMessage: ({ payload }) => Effect.sync(() => delays.push(sim.now() - payload.at)) })
  )
  for (const name of sim.running()) yield* sim.on(name, recordDelays)
  for (let index = 0; index < messages; index++) {
    yield* publish(sim, publisher, 200)
    yield* sim.advance("100 millis")
  }
  yield* sim.advance("10 seconds")
  return { lostMessages: messages * sim.running().length - delays.length, longestDelay: max(delays) }
})

/** Each node reads all messages, as the node of an application would. */
const Subscriber = Layer.effectDiscard(News.use((news) => Effect.forkScoped(Stream.runDrain(news.messages))))

/** Runs the scenarios one after the other in one cluster. */
const simulate = ({ nodes, seed }: Options, hasZones: boolean) => {
  const names = Array.makeBy(2 * zones * nodes, podName)
  const live = names.slice(0, zones * nodes)
  const replacements = names.slice(zones * nodes)
  return Simulation.runSync({
    nodes: names,
    seed,
    start: false,
    settle: 0,
    atMost: "1 hour",
    link: { latency: 0.25 },
    gossip: (_, index) => ({ seeds: live.slice(0, 3), zone: hasZones ? `zone-${zoneAt(index)}` : undefined }),
    layer: Layer.merge(Values.layer, Layer.provideMerge(Subscriber, News.layer))
  }, (sim) =>
    Effect.gen(function*() {
      yield* formCluster(sim, live)
      const bytesPerWrite = yield* measureWrites(sim, live)
      const bytesPerMessage = yield* measureMessages(sim, live)
      const bytesPerDeploy = yield* measureDeploy(sim, live, replacements)
      const afterCrash = yield* measureCrash(sim, live[0]!)
      return { bytesPerWrite, bytesPerMessage, bytesPerDeploy, ...afterCrash }
    }))
}

// -----------------------------------------------------------------------------
// the command
// -----------------------------------------------------------------------------

/** The targets for bytes are relative to the figures of nodes without zones. */
const rowsFor = (without: ReturnType<typeof simulate>) => ({
  bytesPerMessage: { title: "a message of 200 B, at 200 a second", unit: "B", atMost: without.bytesPerMessage / 6 },
  bytesPerWrite: { title: "a write of 100 B, at 10 a second", unit: "B", atMost: without.bytesPerWrite / 5 },
  bytesPerDeploy: { title: "a rolling deploy with a map of 1 MB", unit: "B", atMost: without.bytesPerDeploy / 10 },
  lostMessages: { title: "a gateway loses power: lost", unit: "messages", atMost: 0 },
  longestDelay: { title: "a gateway loses power: longest delay", unit: "ms", atMost: 2000 }
})

export const zonesCommand = Command.make(
  "zones",
  {
    nodes: int("nodes", "Nodes in each of the three zones. The targets are meant for 10", {
      min: 2,
      max: 200,
      default: 10
    }),
    seed: Flag.String("seed").pipe(
      Flag.withDescription("Take all randomness from this seed"),
      Flag.withDefault("bench")
    ),
    json
  },
  Effect.fnUntraced(function*({ json, ...options }) {
    yield* progress("Simulating nodes without zones")
    const without = simulate(options, false)
    yield* progress("Simulating nodes with zones")
    const zoned = simulate(options, true)

    const rows = rowsFor(without)
    const checks = Record.collect(rows, (name, row) => ({
      ...row,
      value: zoned[name],
      note: `${format(without[name])} without zones`
    }))
    const figures = Record.map(rows, (row, name) => ({
      without: without[name],
      with: zoned[name],
      limit: row.atMost,
      holds: verdict(zoned[name], row)
    }))
    const title = `The traffic between ${zones} simulated zones of ${options.nodes} nodes, with the option \`zone\``
    yield* report({ tables: [checksTable(title, checks)], figures, holds: allHold(checks) }, json)
  })
).pipe(Command.withDescription("Count the bytes between simulated zones, with and without `zone`: about a minute"))
