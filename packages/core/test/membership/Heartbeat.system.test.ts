import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Heartbeat from "../../src/membership/Heartbeat.ts"

describe("a cluster with Heartbeat", () => {
  const bounds = (nodes: number) => Effect.runSync(Heartbeat.bounds(nodes))

  /**
   * Crashes two nodes, one after the other. `after` contains the milliseconds from a crash until each other node
   * declared the member dead. `wrong` lists running members that were declared dead.
   */
  const crashes = (options: { readonly nodes: number; readonly loss: number; readonly seed: number }) =>
    Simulation.runSync(
      {
        nodes: options.nodes,
        seed: options.seed,
        link: { loss: options.loss },
        parts: Heartbeat.layer(),
        trace: true,
        atMost: "1 hour"
      },
      (sim) =>
        Effect.gen(function*() {
          const after: Array<number> = []
          const wrong: Array<string> = []
          let down: { readonly name: string; readonly at: number } | undefined
          yield* sim.observe((event) => {
            if (event._tag !== "MemberChanged" || event.change !== "Died") return
            if (event.member === down?.name) after.push(event.at - down.at)
            else wrong.push(`${event.member} to ${event.node} at ${event.at}`)
          })
          yield* sim.advance("5 minutes")
          for (const name of ["n1", "n2"]) {
            down = { name, at: sim.now() }
            yield* sim.crash(name)
            yield* sim.advance(bounds(options.nodes).detection)
            yield* sim.start(name)
            yield* sim.advance("1 minute")
          }
          return { after, wrong }
        })
    )

  for (const loss of [0, 0.05]) {
    it(`declares each crashed member dead within the bound, and no other member, with ${loss * 100}% loss`, () => {
      for (const seed of [1, 2]) {
        const { after, wrong } = crashes({ nodes: 8, loss, seed })
        assert.deepStrictEqual(wrong, [])
        assert.strictEqual(after.length, 14)
        assert.isAtMost(Math.max(...after), Duration.toMillis(bounds(8).detection))
        // φ reaches 8 after 18.4 heartbeat intervals of about a second
        assert.isAtLeast(Math.min(...after), 16_000)
      }
    })
  }

  it("satisfies the membership invariants under random faults", () => {
    const exploration = Simulation.explore({
      nodes: 5,
      seeds: 4,
      parts: Heartbeat.layer(),
      invariants: Invariant.membership({ within: bounds(5).detection })
    })
    assert.strictEqual(exploration._tag, "Passed", exploration._tag === "Failed" ? exploration.problem : undefined)
  })

  it("sends at most two full datagrams per second, whatever the cluster size", () => {
    const bytes = (nodes: number) =>
      Simulation.runSync({ nodes, parts: Heartbeat.layer(), atMost: "1 hour" }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("30 seconds")
          const before = sim.network.totals()
          yield* sim.advance("30 seconds")
          const after = sim.network.totals()
          assert.strictEqual(after.connections, before.connections)
          return {
            datagrams: (after.datagramsSent - before.datagramsSent) / nodes / 30,
            bytes: (after.datagramBytesSent - before.datagramBytesSent) / nodes / 30
          }
        }))
    const [few, many] = [bytes(5), bytes(100)]
    assert.isAtMost(few.bytes, 200)
    assert.isAtMost(many.datagrams, 2.5)
    assert.isAtMost(many.bytes, 2 * 1400)
  })
})
