import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Presence from "../../../src/presence/Presence.ts"
import { cluster, Players, players, protocols, seen, type Sim } from "./players.ts"

describe("presence", () => {
  it("all 10 nodes list 10,000 entries within a second, and an update does not resend unchanged entries", () => {
    Simulation.runSync({ nodes: 10, seed: 1, layer: Players.layer }, (sim: Sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        for (const name of sim.running()) {
          const entries = Array.from({ length: 1000 }, (_, i) => [`player-${name}-${i}`, i] as const)
          yield* Effect.forkScoped(players(sim, name, (players) => players.setAll(entries)))
        }
        const count = (name: string) =>
          Effect.map(players(sim, name, (players) => players.entries), (all) => all.length)
        const isComplete = Effect.map(
          Effect.forEach(sim.running(), count),
          (counts) => counts.every((count) => count === 10_000)
        )
        yield* sim.until(isComplete, { atMost: "1 second", every: "50 millis" })
        yield* sim.advance("5 seconds")
        const bytes = () => sim.network.totals().datagramBytesSent + sim.network.totals().connectionBytesSent
        const before = bytes()
        const all = Array.from({ length: 1000 }, (_, i) => [`player-n3-${i}`, i === 7 ? -1 : i] as const)
        yield* players(sim, "n3", (players) => players.setAll(all))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(yield* players(sim, "n8", (players) => players.get("player-n3-7")), [
          { owner: "n3", key: "player-n3-7", value: -1 }
        ])
        assert.isBelow(bytes() - before, 30_000)
      }))
  })

  it("the traffic returns to normal after a long partition and a restart", () => {
    cluster(5, (sim) =>
      Effect.gen(function*() {
        const bytes = () => sim.network.totals().datagramBytesSent + sim.network.totals().connectionBytesSent
        const traffic = Effect.gen(function*() {
          yield* sim.advance("1 minute")
          const start = bytes()
          yield* sim.advance("1 minute")
          return bytes() - start
        })
        const many = Array.from({ length: 200 }, (_, index) => [`player${index}`, index] as const)
        for (const name of sim.running()) yield* players(sim, name, (players) => players.setAll(many))
        const before = yield* traffic
        const partition = yield* sim.partition(["n3", "n4"])
        yield* sim.advance("12 minutes")
        yield* partition.heal
        yield* sim.advance("1 minute")
        yield* sim.crash("n2")
        yield* sim.start("n2")
        assert.isBelow(yield* traffic, 2 * before)
      }))
  })

  it("all 10 nodes usually list an entry within 6 s after an outage of its owner, in which the rumor was lost", () => {
    const timeToRepair = (seed: number) =>
      Simulation.runSync({ nodes: 10, seed, layer: Players.layer }, (sim: Sim) =>
        Effect.gen(function*() {
          // Let the nodes become idle, and begin the outage at a different moment of their intervals in each run.
          yield* sim.advance(15_000 + seed * 433)
          const partition = yield* sim.partition(["n0"])
          yield* players(sim, "n0", (players) => players.set("ada", 1))
          yield* sim.advance("3 seconds")
          yield* partition.heal
          const healedAt = sim.now()
          const lists = Effect.forEach(sim.running(), (name) => players(sim, name, (players) => players.entries))
          const isComplete = Effect.map(lists, (lists) => lists.every(({ length }) => length === 1))
          yield* sim.until(isComplete, { atMost: "1 minute", every: "100 millis" })
          return sim.now() - healedAt
        }))
    const times = Array.from({ length: 15 }, (_, seed) => timeToRepair(seed)).sort((a, b) => a - b)
    assert.isAtMost(times[7]!, 6000, `the median of ${times}`)
  })

  it("an orderly leave costs each of 20 members at most 8.5 datagrams", { tags: "pinned-seed" }, () => {
    Simulation.runSync({ nodes: 20, seed: 1, layer: Players.layer }, (sim: Sim) =>
      Effect.gen(function*() {
        const sentIn10Seconds = Effect.fnUntraced(function*<E>(action: Effect.Effect<void, E>) {
          const before = sim.network.totals().datagramsSent
          const end = sim.now() + 10_000
          yield* action
          yield* sim.advance(end - sim.now())
          return (sim.network.totals().datagramsSent - before) / sim.running().length
        })
        yield* sim.advance("20 seconds")
        const idle = yield* sentIn10Seconds(Effect.void)
        assert.isAtMost((yield* sentIn10Seconds(sim.stop("n7"))) - idle, 8.5)
      }))
  })

  it("300 services work, and cost an idle node no more than one service", () => {
    cluster(3, (sim) =>
      Effect.gen(function*() {
        const traffic = Effect.gen(function*() {
          const bytes = () => sim.network.totals().datagramBytesSent + sim.network.totals().connectionBytesSent
          yield* sim.advance("3 minutes")
          const before = bytes()
          yield* sim.advance("1 minute")
          return bytes() - before
        })
        const withOne = yield* traffic
        const all: Array<Players["Service"]> = []
        for (let index = 0; index < 900; index++) {
          const Each = Presence.Service<Players>()(`test/${Math.floor(index / 3)}`, {
            key: Schema.String,
            value: Schema.Int
          })
          const open = Effect.map(Layer.build(Each.layer), Context.get(Each))
          all.push(yield* sim.on(`n${index % 3}`, Effect.tap(open, (each) => each.set("a", index))))
        }
        assert.isBelow(yield* traffic, 1.1 * withOne)
        for (const each of all) assert.lengthOf(yield* each.entries, 3)
      }))
  })
})

describe.each(Object.entries(protocols))("presence with %s", (_, parts) => {
  it("the first read of a new node has all entries, also if they need several responses", () => {
    cluster(4, (sim) =>
      Effect.gen(function*() {
        yield* sim.stop("n3")
        const many = Array.from({ length: 400 }, (_, index) => [`${index}`.padEnd(1000), index] as const)
        yield* players(sim, "n1", (players) => players.setAll(many))
        yield* sim.advance("10 seconds")
        yield* sim.start("n3")
        assert.strictEqual((yield* seen(sim, "n3")).length, 406)
      }), parts)
  })
})
