import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import * as Fault from "@effect-gossip/testkit/Fault"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"

class Sessions extends ReplicatedMap.Service<Sessions>()("app/Sessions", {
  key: Schema.String,
  value: Schema.String,
  timeToLive: "3 minutes",
  maxKeys: 40,
  maxBytes: 300_000
}) {}

const options = { layer: Sessions.layer, parts: ReplicaStore.layerKeyValueStore() }

for (const seconds of [120, 5]) {
  it.simulation(`a single node removes expired values from its disk, although each process lives for ${seconds} s`, {
    ...options,
    nodes: 1
  }, (sim) =>
    Effect.gen(function*() {
      for (let round = 0; round < 20; round++) {
        yield* sim.on("n0", Sessions.use((sessions) => sessions.set(`${round}`, "x".repeat(50_000))))
        yield* sim.advance(seconds * 1000)
        yield* sim.stop("n0")
        yield* sim.advance((120 - seconds) * 1000)
        if (round < 19) yield* sim.start("n0")
      }
      const { entries } = yield* ReplicaStore.ReplicaStore.use(({ open }) => open(Sessions.key)).pipe(
        Effect.flatMap(({ load }) => load),
        Effect.scoped,
        Effect.provide(Layer.provide(options.parts, (yield* sim.disk("n0")).layer))
      )
      assert.isBelow([...entries].reduce((sum, [, record]) => sum + record.length, 0), 300_000)
    }))
}

for (const ahead of [["n1"], ["n1", "n2"]]) {
  it.simulation(
    `a restart of ${
      ahead.join(" and ")
    } behind a partition, with clocks that are ahead, removes no entry of the others`,
    {
      ...options,
      nodes: ahead.length * 2 + 1
    },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.on("n0", Sessions.use((sessions) => sessions.set("a", "1", { timeToLive: "1 hour" })))
        yield* sim.advance("15 seconds")
        for (const name of ahead) {
          yield* sim.crash(name)
          yield* sim.inject(Fault.clockJump(name, "2 hours"))
        }
        const partition = yield* sim.partition(ahead)
        yield* sim.advance("1 second")
        for (const name of ahead) yield* sim.start(name)
        yield* sim.advance("1 minute")
        yield* partition.heal
        yield* sim.advance("1 minute")
        assert.strictEqual(yield* sim.on("n0", Sessions.use((sessions) => sessions.size)), 1)
      })
  )
}

const names = ["n0", "n1", "n2"]
const cluster = { ...options, nodes: names, gossip: { seeds: names } }

it.simulation(
  "expired entries free their room, although no process lives as long as an entry",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      for (let round = 0; round < 8; round++) {
        const entries = Array.from({ length: 10 }, (_, index) => [`${round}/${index}`, "1"] as const)
        yield* sim.on("n0", Sessions.use((sessions) => sessions.setAll(entries)))
        yield* sim.advance("100 seconds")
        for (const name of names) {
          yield* sim.stop(name)
          yield* sim.start(name)
          yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        }
      }
      assert.strictEqual(yield* sim.on("n0", Sessions.use((sessions) => sessions.size)), 10)
    })
)

for (const deploys of [1, 3]) {
  it.simulation(
    `the peers of a node whose clock is ahead keep a session to its end (deploys: ${deploys})`,
    cluster,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("10 seconds")
        yield* sim.on("n1", Sessions.use((sessions) => sessions.set("a", "1")))
        const nearEnd = sim.now() + 175_000
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.clockJump("n0", "1 hour"))
        yield* sim.advance("10 seconds")
        for (let deploy = 0; deploy < deploys; deploy++) {
          yield* sim.on("n1", Sessions.use((sessions) => sessions.set("b", "2")))
          for (const name of names) {
            yield* sim.advance("5 seconds")
            yield* sim.stop(name)
            yield* sim.start(name, { id: `${name}-${deploy}` })
          }
        }
        yield* sim.advance(nearEnd - sim.now())
        for (const name of ["n1", "n2"]) {
          assert.deepStrictEqual(yield* sim.on(name, Sessions.use((sessions) => sessions.get("a"))), Option.some("1"))
        }
      })
  )
}
