/** Tests `awaitStable` on whole nodes, of which some have not opened the collection. */
import { Crdt, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { Latency, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Fiber, Layer, Option, Schema } from "effect"
import { scaled } from "../../../support/scale.ts"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.String }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: Crdt.GCounter }) {}

const openFlags = Effect.map(Layer.build(Flags.layer), Context.get(Flags))
const openVisits = Effect.map(Layer.build(Visits.layer), Context.get(Visits))
const timeout = "20 seconds"

describe("with a member that has not opened the collection", () => {
  for (const zones of [1, 2]) {
    it(`the write of a map or a CRDT is stable within two round trips, in ${zones} zones`, () => {
      const gossip = (_: unknown, index: number) => ({ zone: `zone-${index % zones}` })
      Simulation.runSync({ nodes: 4, gossip, link: { latency: "20 millis" } }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
          const open = Effect.all({ flags: openFlags, visits: openVisits })
          const { flags, visits } = yield* sim.on("n0", open)
          yield* sim.on("n2", open)
          yield* sim.advance("5 seconds")
          const twoRoundTrips = { timeout: "85 millis" } as const
          yield* flags.awaitStable(yield* flags.set("a", "1"), twoRoundTrips)
          yield* sim.advance("1 second")
          yield* visits.awaitStable(Option.getOrThrow(yield* visits.update(Crdt.GCounter.increment)), twoRoundTrips)
        }))
    })
  }

  it("a member that opens the map during the wait never reads old data", () => {
    for (let seed = 0; seed < scaled(50, 1000); seed++) {
      Simulation.runSync(
        { nodes: 4, seed, link: { latency: Latency.uniform("1 millis", "30 millis") } },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
            const writer = yield* sim.on("n2", openFlags)
            for (const name of ["n0", "n1"]) yield* sim.on(name, openFlags)
            yield* writer.set("a", "old")
            yield* sim.advance("2 seconds")

            // n0 and n1 get the write late, so n3 can fetch an old copy from them after its own first answer.
            const [n0, n1, n2, n3] = sim.nodes.map(({ address }) => address)
            const late = [n0!, n1!]
            yield* sim.network.setLinkOneWay([n2!, n3!], late, { latency: "400 millis" })
            const open = Effect.andThen(
              sim.network.setLink(n3!, late, { latency: "1 millis" }),
              sim.on("n3", openFlags)
            )
            const opening = yield* Effect.forkChild(Effect.delay(open, (seed % 25) * 20))
            yield* writer.awaitStable(yield* writer.set("a", "new"), { timeout })
            const reader = yield* Fiber.join(opening)
            assert.deepStrictEqual(yield* reader.get("a"), Option.some("new"), `seed ${seed}`)
          })
      )
    }
  })
})
