import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Operation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { diagnose, document, recovers, summarize } from "../../../../../packages/core/test/observability/observing.ts"
import { Carts, fill, keyOf, run } from "../../../../../packages/core/test/support/deploys.ts"

const SharedLeases = Layer.provide(Lease.layer(), LeaseTest.layerStore)
const OwnLeases = Layer.provide(Lease.layer(), LeaseStore.layerMemory)

describe("a node with another lease store", () => {
  for (const [role, broken] of [["joins", "n2"], ["is the seed", "n0"]] as const) {
    it(`is named until it is corrected, if it ${role}`, () => {
      let isBroken = true
      return run(
        { nodes: 3, layer: ({ name }) => isBroken && name === broken ? OwnLeases : SharedLeases },
        Effect.fnUntraced(function*(sim) {
          for (const _ of [20, 40]) {
            yield* sim.advance("20 seconds")
            assert.deepStrictEqual(yield* diagnose(sim), [`WrongLeases ${broken}`])
          }
          isBroken = false
          yield* sim.stop(broken)
          yield* sim.start(broken)
          yield* sim.advance("15 seconds")
          yield* recovers(sim)
        })
      )
    })
  }
})

it("does not blame the lease store for the stalls of a process", () =>
  run(
    { nodes: 2, layer: LeaseTest.layer() },
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n1", Effect.forkScoped(Effect.forever(Effect.ignore(Lease.withLease("job", Effect.never)))))
      yield* sim.advance("11 seconds")
      yield* sim.inject([0, 1, 2, 3].map((index) => Fault.pause("n1", { at: 4300 * index, for: 4000 })))
      yield* sim.advance("18 seconds")
      assert.include(summarize(yield* sim.peek("n1", document)), "LeaseStoreFails n1")
      assert.deepStrictEqual(yield* diagnose(sim), ["Stalled n1"])
    })
  ))

describe("a healthy cluster with leases", () => {
  const operations = {
    "a deploy with new names": Operation.rollingDeploy({ names: "new" }),
    "a deploy with the same names": Operation.rollingDeploy({ names: "same" }),
    "a scale-down to one node": Operation.scale(1)
  }
  for (const [name, operation] of Object.entries(operations)) {
    it(`has no problem during and after ${name}`, () =>
      run(
        { nodes: 4, gossip: { keys: keyOf(1) }, layer: Layer.merge(Carts.layer, LeaseTest.layer()) },
        Effect.fnUntraced(function*(sim) {
          yield* sim.advance("11 seconds")
          yield* sim.inject(operation)
          for (let step = 0; step < 60; step++) {
            yield* Effect.ignore(sim.on(sim.running().at(-1)!, fill(3)))
            yield* sim.advance(step < 30 ? 100 : 1500)
            assert.deepStrictEqual(yield* diagnose(sim), [])
          }
        })
      ))
  }
})
