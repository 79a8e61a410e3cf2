/** Tests how `Swim` blames a failed probe on itself or on the target, while many members fail again and again. */
import { Membership } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"

describe("six processes beside three healthy nodes are killed every 5 s, and restart under new names", () => {
  const healthy = ["a", "b", "c"]
  const restarting = ["u", "v", "w", "x", "y", "z"]
  const rounds = 36

  /** Returns the largest number of killed processes that a healthy node lists as live. */
  const countKilled = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
    const lists = yield* Effect.forEach(healthy, sim.knownMembers)
    const isKilled = (member: Membership.Member) => Membership.isLive(member) && !healthy.includes(member.id)
    return Math.max(...lists.map((members) => members.filter(isKilled).length))
  })

  it.each(["the same", "new"])(
    "at most 30 count as live, and none 30 s later, at %s addresses",
    (addresses) =>
      Simulation.runSync({ nodes: healthy, seed: 0, link: { latency: "1 millis" } }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
          for (let round = 0; round < rounds; round++) {
            const names = restarting.map((name) => addresses === "new" ? `${name}-${round}` : name)
            for (const name of names) {
              const isKnown = sim.nodes.some((node) => node.name === name)
              yield* isKnown ? sim.start(name, { id: `${name}-${round}` }) : sim.join(name)
            }
            yield* sim.advance("2 seconds")
            for (const name of names) yield* sim.kill(name)
            yield* sim.advance("3 seconds")
            assert.isAtMost(yield* countKilled(sim), 30, `in round ${round}`)
          }
          yield* sim.advance("27 seconds")
          assert.strictEqual(yield* countKilled(sim), 0)
        }))
  )
})

// A group that is cut off must go on blaming itself. Otherwise it declares the others dead, and spreads these deaths
// when it is back.
it("three of twelve nodes that are cut off again and again do not get the others declared dead", () =>
  Simulation.runSync({ nodes: 12, seed: 0, link: { latency: "1 millis" } }, (sim) =>
    Effect.gen(function*() {
      const cutOff = ["n9", "n10", "n11"]
      yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
      for (let round = 0; round < 6; round++) {
        const partition = yield* sim.partition(cutOff)
        yield* sim.advance("12 seconds")
        yield* partition.heal
        yield* sim.advance("18 seconds")
      }
      const others = sim.running().filter((name) => !cutOff.includes(name))
      const events = (yield* Effect.forEach(others, sim.events)).flat()
      const deaths = events.filter((event) => event._tag === "Died" && others.includes(event.member.id))
      assert.isAtMost(deaths.length, 5)
    })))
