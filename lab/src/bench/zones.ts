/** `pnpm bench zones`: counts the bytes between three simulated zones, with and without the option `zone`. */
import { ReplicatedMap, Topic } from "@effect-gossip/core"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Console, Effect, Layer, Random, Schema, Stream } from "effect"

class Values extends ReplicatedMap.Service<Values>()("app/M", { key: Schema.String, value: Schema.String }) {}
class News extends Topic.Service<News>()("app/T", {
  payload: Schema.Struct({ at: Schema.Finite, body: Schema.Uint8Array })
}) {}

export interface Options {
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

const run = ({ nodes, seed }: Options, hasZones: boolean) => {
  const size = zones * nodes
  // the second half replaces the first one in the deploy
  const names = Array.from({ length: 2 * size }, (_, index) => podName(index))
  let live = names.slice(0, size)
  let delays: Array<number> = []
  let now = () => 0
  const Subscriber = Layer.effectDiscard(Effect.gen(function*() {
    const messages = Stream.filter(yield* (yield* News).subscribe(), Topic.isMessage)
    yield* Effect.forkScoped(Stream.runForEach(messages, (m) => Effect.sync(() => delays.push(now() - m.payload.at))))
  }))
  return Simulation.runSync({
    nodes: names,
    seed,
    start: false,
    settle: 0,
    atMost: "1 hour",
    link: { latency: 0.25 },
    gossip: (_, index) => ({ seeds: live.slice(0, 3), zone: hasZones ? `zone-${index % zones}` : undefined }),
    layer: Layer.merge(Values.layer, Layer.provideMerge(Subscriber, News.layer))
  }, (sim) =>
    Effect.gen(function*() {
      now = sim.now
      const addresses = sim.nodes.map(({ address }) => address)
      const zoneOf = new Map(addresses.map((address, index) => [address, index % zones]))
      const group = (zone: number) => addresses.filter((_, index) => index % zones === zone % zones)
      for (let zone = 0; zone < zones; zone++) yield* sim.network.setLink(group(zone), group(zone + 1), { latency: 1 })
      let bytes = 0
      /** The latest node in the second zone that has got a large datagram from another zone. */
      let entry = addresses[1]!
      yield* sim.network.observe((event) => {
        if (event._tag !== "DatagramSent" && event._tag !== "StreamSent" && event._tag !== "StreamOpened") return
        if (zoneOf.get(event.from) === zoneOf.get(event.to)) return
        if (event._tag === "StreamOpened") bytes += billed.connection
        else bytes += event._tag === "StreamSent" ? billed.write(event.bytes) : billed.datagram(event.payload.length)
        if (event._tag === "DatagramSent" && event.payload.length > 1000 && zoneOf.get(event.to) === 1) entry = event.to
      })

      const bytesOf = Effect.fnUntraced(
        function*<E>(count: number, work: (index: number) => Effect.Effect<unknown, E>) {
          bytes = 0
          for (let index = 0; index < count; index++) yield* work(index)
          return Math.round(bytes / count)
        }
      )
      const anyNode = Effect.map(Random.nextIntBetween(0, size - 1), (index) => live[index]!)
      const publish = (name: string, size: number) =>
        sim.on(name, News.use((news) => news.publish({ at: now(), body: new Uint8Array(size) })))
      const set = (name: string, key: string, size: number) =>
        sim.on(name, Values.use((values) => values.set(key, String(now()).padEnd(size))))
      const start = (names: ReadonlyArray<string>) =>
        Effect.forEach(
          names,
          (name) => Effect.andThen(sim.start(name), sim.on(name, Values.use((values) => values.get("key")))),
          { concurrency: "unbounded" }
        )
      const agree = sim.until(sim.isAgreed, { atMost: "2 minutes", every: "200 millis" })

      yield* start(live)
      yield* agree
      for (const name of live) yield* set(name, name, 1)
      yield* sim.advance("30 seconds")
      const write = yield* bytesOf(
        200,
        (index) =>
          anyNode.pipe(Effect.flatMap((name) => set(name, `k${index % 50}`, 100)), Effect.andThen(sim.advance(100)))
      )
      const messages = 2000
      const message = yield* bytesOf(
        messages,
        (index) =>
          anyNode.pipe(
            Effect.flatMap((name) => publish(name, 200)),
            Effect.andThen(sim.advance(index === messages - 1 ? 2000 : 5))
          )
      )

      const keys = Array.from({ length: 5000 }, (_, index) => `key-${index}`)
      yield* sim.on(live[0]!, Values.use(({ set }) => Effect.forEach(keys, (key) => set(key, key.padEnd(200)))))
      yield* sim.advance("90 seconds")
      const deploy = yield* bytesOf(
        1,
        Effect.fnUntraced(function*() {
          for (let at = 0; at < size; at += Math.ceil(size / 4)) {
            const old = names.slice(at, Math.min(size, at + Math.ceil(size / 4)))
            const fresh = names.slice(size + at, size + at + old.length)
            yield* start(fresh)
            live = [...live.slice(old.length), ...fresh]
            yield* Effect.forEach(old, (name) => sim.stop(name), { concurrency: "unbounded" })
            yield* sim.advance("2 seconds")
          }
          yield* agree
        })
      )

      yield* sim.advance("10 seconds")
      yield* publish(live[0]!, 1000)
      yield* sim.advance(50)
      yield* sim.crash(names[addresses.indexOf(entry)]!)
      delays = []
      for (let index = 0; index < 200; index++) yield* Effect.andThen(publish(live[0]!, 200), sim.advance(100))
      yield* sim.advance("10 seconds")
      const lost = 200 * (size - 1) - delays.length
      return { message, write, deploy, lost, late: Math.ceil(delays.reduce((a, b) => Math.max(a, b), 0)) }
    }))
}

/** Prints one line for each figure. The limits for bytes are relative to nodes without zones in the same run. */
export const measure = Effect.fnUntraced(function*(options: Options) {
  const [without, zoned] = [run(options, false), run(options, true)]
  const columns = (...values: ReadonlyArray<number | string>) =>
    values.map((each) => String(each).padStart(12)).join("")
  yield* Console.log(" ".repeat(56) + columns("without", "with zones", "at most"))
  const row = Effect.fnUntraced(function*(title: string, name: keyof typeof zoned, most: number) {
    const limit = Math.floor(most)
    const holds = zoned[name] <= limit
    yield* Console.log(`${holds ? "✓" : "✗"} ${title.padEnd(54)}${columns(without[name], zoned[name], limit)}`)
    return { without: without[name], with: zoned[name], limit, holds }
  })
  const rows = {
    bytesPerMessage: yield* row("a message of 200 B, at 200 a second, B", "message", without.message / 6),
    bytesPerWrite: yield* row("a write of 100 B, at 10 a second, B", "write", without.write / 5),
    bytesPerDeploy: yield* row("a rolling deploy with a map of 1 MB, B", "deploy", without.deploy / 10),
    lostMessages: yield* row("the entry of a zone loses power: lost messages", "lost", 0),
    longestDelay: yield* row("the entry of a zone loses power: longest delay, ms", "late", 2000)
  }
  return { ...rows, holds: Object.values(rows).every(({ holds }) => holds) }
})
