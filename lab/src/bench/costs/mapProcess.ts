/**
 * A process with one node and one map, for the rows of `pnpm bench costs` about maps.
 *
 * The command also runs this file on the packages of another commit, so it may import only public modules.
 */
import { Membership, ReplicatedMap } from "@effect-gossip/core"
import * as NodeGossip from "@effect-gossip/node/NodeGossip"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { constVoid } from "effect/Function"
import * as Layer from "effect/Layer"
import * as ManagedRuntime from "effect/ManagedRuntime"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import { cpuMillis, liveHeapBytes } from "../../shared/usage.ts"

class Entries extends ReplicatedMap.Service<Entries>()("bench/Entries", { key: Schema.String, value: Schema.String }) {}

// the node starts with the first order, and reads its port, its seed and its key from the environment
const runtime = ManagedRuntime.make(Entries.layer.pipe(
  Layer.provideMerge(NodeGossip.layer({ host: "127.0.0.1", socket: false })),
  Layer.provide(Layer.succeed(References.MinimumLogLevel, "Error"))
))

/** Returns a key of 10 bytes, and a value of 100 bytes. */
const entryAt = (index: number) => [`k${1e8 + index}`, `${index}`.padEnd(100, "x")] as const

/** The number of keys that this process has written. */
let written = 0

const poll = <A, E, R>(read: Effect.Effect<A, E, R>, until: (value: A) => boolean) =>
  Effect.asVoid(Effect.repeat(read, { until, schedule: Schedule.spaced("5 millis") }))

/** Writes new keys, until the map has `count` keys. Each writer awaits each of its writes. */
const write = (count: number, writers: number) =>
  Entries.use((map) => {
    const writer = Effect.gen(function*() {
      // The package `promises` passes these options with each write, so they must cost nothing.
      while (written < count) yield* map.set(...entryAt(written++), { timeToLive: undefined })
    })
    return Effect.replicateEffect(writer, writers, { concurrency: "unbounded", discard: true })
  })

/**
 * Writes `count` new keys, one every 5 ms. Each write has its own fiber, as the requests to a server have, so a slow write
 * does not lower the rate.
 */
const writeSteadily = (count: number, until: "Stored" | "Stable") =>
  Entries.use(Effect.fnUntraced(function*(map) {
    const writeOne = Effect.gen(function*() {
      const version = yield* map.set(...entryAt(written++))
      if (until === "Stable") yield* map.awaitStable(version, { timeout: "30 seconds" })
    })
    const startedAt = performance.now()
    const writes = yield* Effect.forEach(
      Array.from({ length: count }),
      (_, index) =>
        Effect.suspend(() =>
          Effect.delay(Effect.forkChild(writeOne), Math.max(0, startedAt + 5 * index - performance.now()))
        )
    )
    yield* Fiber.joinAll(writes)
  }))

const orders = {
  awaitMembers: (count: number) =>
    Membership.Membership.use(({ members }) => poll(members, ({ length }) => length === count)),
  awaitKeys: (count: number) => Entries.use(({ size }) => poll(size, (keys) => keys === count)),
  write: (count: number) => write(count, 64),
  writeAlone: (count: number) => write(count, 1),
  /** Like `write`, but with many keys in each call. */
  fill: (count: number) =>
    Entries.use(({ setAll }) => {
      const next = () => Array.from({ length: Math.min(250, count - written) }, () => entryAt(written++))
      return Effect.whileLoop({ while: () => written < count, body: () => setAll(next()), step: constVoid })
    }),
  writeSteadily: (count: number) => writeSteadily(count, "Stored"),
  writeSteadilyUntilStable: (count: number) => writeSteadily(count, "Stable"),
  cpu: () => Effect.sync(cpuMillis),
  heap: () => Effect.sync(liveHeapBytes)
}

export interface Order {
  readonly name: keyof typeof orders
  readonly count: number
}

// a failed order ends the process, and with it the benchmark
process.on("message", async ({ count = 0, name }: Partial<Order>) => {
  process.send!([name && await runtime.runPromise<unknown, unknown>(orders[name](count))])
})
process.on("disconnect", () => process.exit())
