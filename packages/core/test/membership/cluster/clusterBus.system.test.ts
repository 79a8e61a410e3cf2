import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import type { Status } from "@effect-gossip/core/Membership"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { generator } from "../../support/generator.ts"
import { scaled } from "../../support/scale.ts"

const nodeTimeout = 2000
/** Number of random crashes and partitions. */
const runs = scaled(10, 40)
/** Number of searches with random faults. */
const seeds = scaled(4, 50)
const parts = ClusterBus.layer({ nodeTimeout })

const isTo = (sim: Simulation.Simulation, id: string, status: Status) =>
  Effect.gen(function*() {
    for (const observer of sim.running()) {
      const member = (yield* sim.knownMembers(observer)).find((member) => member.id === id)
      if (member?.status !== status) return false
    }
    return true
  })

describe("ClusterBus", () => {
  it("all nodes declare a crashed node FAIL within 2.2 timeouts, whichever node crashes and whenever", () => {
    const times: Array<number> = []
    for (let seed = 0; seed < runs; seed++) {
      const { int } = generator(`crash ${seed}`)
      const crashed = `n${int(6)}`
      times.push(
        Simulation.runSync(
          { nodes: 6, seed, link: { latency: "1 millis" }, parts },
          (sim) =>
            Effect.gen(function*() {
              yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
              yield* sim.advance(3000 + int(3000))
              yield* sim.crash(crashed)
              const time = yield* sim.until(isTo(sim, crashed, "Dead"), { atMost: "1 minute", every: 5 })
              return Duration.toMillis(time)
            })
        )
      )
    }
    const worst = Math.max(...times)
    assert.isAtMost(worst, 2.2 * nodeTimeout)
    // no node may be declared FAIL earlier, because a live node may take a whole timeout to answer a ping
    assert.isAtLeast(Math.min(...times), nodeTimeout)
  })

  it("the minority side of a partition never declares a node FAIL", () => {
    for (let seed = 0; seed < runs; seed++) {
      const { int } = generator(`partition ${seed}`)
      Simulation.runSync({ nodes: 7, seed, parts }, (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          yield* sim.advance(int(2000))
          const names = sim.nodes.map((node) => node.name)
          // the minority has one to three of the seven nodes, and is sometimes divided again
          const lesser = Array.from({ length: 1 + int(3) }, () => names.splice(int(names.length), 1)[0]!)
          const cuts = [yield* sim.partition(lesser)]
          if (lesser.length > 1 && int(2) === 0) cuts.push(yield* sim.partition(lesser.slice(1)))
          for (let passed = 0; passed < 20_000; passed += 500) {
            yield* sim.advance(500)
            for (const observer of lesser) {
              for (const { id, status } of yield* sim.knownMembers(observer)) {
                assert.notStrictEqual(status, "Dead", `${id} to ${observer} with seed ${seed}`)
              }
            }
          }
          for (const observer of names) {
            const dead = (yield* sim.knownMembers(observer)).filter(({ status }) => status === "Dead").map(({ id }) =>
              id
            )
            assert.sameMembers(dead, lesser, `to ${observer} with seed ${seed}`)
          }
          for (const cut of cuts) yield* cut.heal
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        }))
    }
  })

  it.each([["n1"], ["n1", "n2", "n3"], ["n0", "n1", "n2", "n3", "n4"]].map((group) => [group]))(
    "no member becomes PFAIL when the links of %j start to block UDP",
    (group) =>
      Simulation.runSync(
        { nodes: 5, parts: ClusterBus.layer({ nodeTimeout: "1 second" }) },
        Effect.fnUntraced(function*(sim: Simulation.Simulation) {
          yield* sim.advance("5 seconds")
          yield* sim.inject(Fault.blockUdp(group))
          for (let passed = 0; passed < 5000; passed += 50) {
            yield* sim.advance(50)
            assert.isTrue(yield* sim.isAgreed, `after ${passed} ms`)
          }
        })
      )
  )

  /** Divides five nodes into three minorities, and returns when the partitions have healed. */
  const split = (sim: Simulation.Simulation, millis: number) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject([["n0", "n1"], ["n3"]].map((group) => Fault.partition(group, { for: millis })))
      yield* sim.advance(millis)
    })

  it.each([2500, 5000])(
    "the reports from three sides of a partition of %i ms declare no running node FAIL",
    (millis) => {
      for (let seed = 0; seed < 3; seed++) {
        Simulation.runSync(
          { nodes: 5, seed, parts, link: { latency: "20 millis" } },
          (sim) =>
            Effect.gen(function*() {
              yield* split(sim, millis)
              for (let passed = 0; passed < 5000; passed += 20) {
                yield* sim.advance(20)
                for (const observer of sim.running()) {
                  assert.notInclude((yield* sim.knownMembers(observer)).map(({ status }) => status), "Dead")
                }
              }
            })
        )
      }
    }
  )

  it.each([5000, 9000])(
    "nodes reach each other within one timeout after a partition of %i ms",
    (millis) =>
      Simulation.runSync(
        { nodes: 5, parts },
        (sim) => Effect.andThen(split(sim, millis), Effect.asVoid(sim.until(sim.isAgreed, { atMost: nodeTimeout })))
      )
  )

  it("satisfies the membership invariants when a minority of the nodes fails", () => {
    const found = Simulation.explore({
      nodes: 5,
      parts,
      seeds,
      title: "ClusterBus under faults",
      // three of five nodes keep running, because ClusterBus needs a majority to declare a node FAIL
      faults: { spare: ["n0", "n1", "n2"] },
      invariants: Invariant.membership({ within: "2 minutes" })
    })
    assert.strictEqual(found._tag, "Passed", Simulation.format(found))
  })

  it("satisfies the membership invariants when a majority fails and returns", () => {
    const found = Simulation.explore({
      nodes: 5,
      parts,
      seeds,
      title: "ClusterBus without a majority",
      faults: { stayDown: false },
      invariants: Invariant.membership({ within: "2 minutes" })
    })
    assert.strictEqual(found._tag, "Passed", Simulation.format(found))
  })
})
