import { Swim } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { Carts, fill, isReady, run, size } from "../../support/deploys.ts"

const layer = Carts.layer
const link = { bandwidth: 1_000_000 }

describe("many nodes that join at once", () => {
  const options = { layer, hosts: { seed: ["n0"] }, gossip: { seeds: ["seed"] } }

  // each node has three connections to the seed, and one for a second copy. A slow network also causes further syncs
  for (const [latency, limit] of [[150, 5], [600, 35]] as const) {
    it(`do not all ask each other for the data, at a latency of ${latency} ms`, () =>
      run(
        // count only the connections for data
        { ...options, nodes: 1, link: { latency }, parts: Swim.layer({ watchedNeighbors: 0 }) },
        Effect.fnUntraced(function*(sim) {
          yield* sim.advance("2 seconds")
          for (let index = 1; index < 32; index++) yield* sim.join(`n${index}`)
          yield* sim.advance(latency < 500 ? "10 seconds" : "20 seconds")
          for (const name of sim.running()) assert.isTrue(yield* sim.peek(name, isReady))
          assert.isAtMost(sim.network.totals().connections / 32, limit)
        })
      ))
  }

  for (const [clock, jump] of [["correct", 0], ["slow", "-5 minutes"]] as const) {
    it(`find the only member with the data behind a restarted seed with a ${clock} clock`, () =>
      run(
        { nodes: 1, layer, link, gossip: { seeds: ["n0"] } },
        Effect.fnUntraced(function*(sim) {
          yield* sim.on("n0", fill(20, 50_000))
          for (const name of ["n1", "n2"]) {
            yield* sim.advance("1 second")
            yield* sim.join(name)
          }
          yield* sim.advance("10 seconds")
          yield* sim.stop("n0")
          yield* sim.inject(Fault.clockJump("n0", jump))
          yield* sim.start("n0")
          yield* sim.stop("n1")
          const names = Array.from({ length: 16 }, (_, index) => `new${index}`)
          for (const name of names) yield* sim.join(name)
          for (const name of names) assert.strictEqual(yield* sim.on(name, size), 20)
        })
      ))
  }
})
