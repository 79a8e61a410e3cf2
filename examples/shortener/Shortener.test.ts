import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { type Duration, Effect, Option } from "effect"
import { Shortener } from "./Shortener.ts"

const url = "https://effect.website/"

const create = (timeToLive: Duration.Input) => Shortener.use((shortener) => shortener.create(url, timeToLive))
const visit = (code: string) => Shortener.use((shortener) => shortener.visit(code))
const remove = (code: string) => Shortener.use((shortener) => shortener.remove(code))
const stats = Shortener.use((shortener) => shortener.stats)

it.simulation(
  "a link works at each node until it expires, and a partition loses no visit",
  { nodes: 3, layer: Shortener.layer, link: { latency: "40 millis" } },
  Effect.fn(function*(sim) {
    yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
    for (const { name } of sim.nodes) assert.deepStrictEqual(yield* sim.on(name, stats), { links: 0, visits: 0 })

    // A new link works at another node immediately.
    const shortLived = yield* sim.on("n0", create("30 seconds"))
    assert.deepStrictEqual(yield* sim.on("n1", visit(shortLived)), Option.some(url))

    // While n2 is cut off, both sides count a visit, and n2 still accepts a new link.
    const partition = yield* sim.partition(["n2"])
    yield* sim.on("n0", visit(shortLived))
    yield* sim.on("n2", visit(shortLived))
    const longLived = yield* sim.on("n2", create("1 day"))
    yield* partition.heal
    yield* sim.advance("15 seconds")
    for (const { name } of sim.nodes) assert.deepStrictEqual(yield* sim.on(name, stats), { links: 2, visits: 3 })

    // The first link expires, although the node that created it has crashed.
    yield* sim.crash("n0")
    yield* sim.advance("15 seconds")
    assert.deepStrictEqual(yield* sim.on("n1", visit(shortLived)), Option.none())
    assert.deepStrictEqual(yield* sim.on("n1", stats), { links: 1, visits: 3 })

    // A deleted link stops working at another node immediately.
    yield* sim.on("n1", remove(longLived))
    assert.deepStrictEqual(yield* sim.on("n2", visit(longLived)), Option.none())
  })
)
