/** The limit that `docs/presence.md` describes: a large service delays the first read of a small one. */
import { Presence } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"

const texts = { key: Schema.String, value: Schema.String }

class Players extends Presence.Service<Players>()("test/Players", texts) {}
class Endpoints extends Presence.Service<Endpoints>()("test/Endpoints", texts) {}

it.simulation(
  "a new node reads a small presence service as soon as it has fetched the large one too",
  { nodes: 1, link: { bandwidth: 125_000 }, layer: Layer.merge(Players.layer, Endpoints.layer) },
  Effect.fnUntraced(function*(sim) {
    // this link needs 8 s for 1 MB
    const players = Array.from({ length: 100 }, (_, index) => [`player ${index}`, "x".repeat(10_000)] as const)
    yield* sim.on("n0", Players.use((presence) => presence.setAll(players)))
    yield* sim.on("n0", Endpoints.use((presence) => presence.set("catalog", "10.0.0.9:80")))
    yield* sim.advance("40 seconds")

    yield* sim.join("new")
    const joinedAt = sim.now()
    assert.lengthOf(yield* sim.on("new", Endpoints.use((presence) => presence.get("catalog"))), 1)
    assert.closeTo(sim.now() - joinedAt, 8000, 1000)
  })
)
