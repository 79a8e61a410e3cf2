/**
 * Tests with random networks and strategies. Each node must receive each rumor once, and afterwards no node may send
 * anything.
 */
import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as DirectMail from "../../../src/broadcast/DirectMail.ts"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import { ring, shuffledRoundRobin, uniform } from "../../../src/broadcast/PeerSelection.ts"
import * as PushThenPull from "../../../src/broadcast/PushThenPull.ts"
import { between, of } from "../../support/arbitraries.ts"
import { scaled } from "../../support/scale.ts"
import { Cluster } from "./harness.ts"

const strategies = {
  directMailWithRepair: Effect.runSync(DirectMailWithRepair.make()),
  inRounds: Effect.runSync(PushThenPull.make()),
  always: Effect.runSync(PushThenPull.make({ pull: "always" })),
  groups: Effect.runSync(DirectMailWithRepair.make({ fanOut: 3 })),
  directMail: Effect.runSync(DirectMail.make())
}

const run = (input: {
  readonly strategy: keyof typeof strategies
  readonly selection: number
  readonly nodes: number
  readonly loss: number
  readonly delay: number
  readonly publishes: ReadonlyArray<{ readonly wait: number; readonly index: number; readonly size: number }>
  readonly restarts: number
}) => {
  const selection = [uniform, shuffledRoundRobin, ring][input.selection]!
  // If the origin restarts before its first round, only anti-entropy spreads the rumor. In a ring, that takes up to one
  // interval of 1 s for each node.
  const timeToSpread = 15_000 + (selection === ring ? 1000 * input.nodes : 0)
  const cluster = new Cluster(input.nodes, {
    strategy: strategies[input.strategy],
    strategies: Object.values(strategies),
    selection,
    retention: timeToSpread + 5000
  })
  for (let i = 0; i < input.nodes; i++) cluster.random.nextDoubleUnsafe()
  let loss = input.loss / 100
  cluster.latency = (random) => 0.1 + input.delay * random.nextDoubleUnsafe()
  cluster.loses = () => loss > 0 && cluster.random.nextDoubleUnsafe() < loss
  const ids: Array<number> = []
  const delivered = new Map<string, Array<number>>()
  const collect = () => {
    for (const { delivered: rumors, id } of cluster.labs) {
      delivered.set(id, [...delivered.get(id) ?? [], ...rumors.splice(0).map(({ id }) => id)])
    }
  }
  for (const [index, { size, wait, index: at }] of input.publishes.entries()) {
    cluster.advance(wait)
    ids.push(cluster.publish(at % input.nodes, new Uint8Array(size)))
    collect()
    if (index < input.restarts) cluster.restart((at * 7) % input.nodes)
  }
  loss = 0
  cluster.advance(timeToSpread)
  collect()
  return { cluster, ids, delivered }
}

const scenario = {
  strategy: of(["directMailWithRepair", "groups", "inRounds", "always", "directMail"]),
  selection: Arbitrary.schema(between(0, 2)),
  nodes: Arbitrary.schema(between(1, 24)),
  loss: of([0, 0, 5, 30]),
  delay: of([0, 5, 200]),
  publishes: Arbitrary.array(
    Arbitrary.all({
      wait: of([0, 1, 10, 300]),
      index: Arbitrary.schema(between(0, 23)),
      size: of([0, 10, 100, 100, 1300, 5000])
    }),
    { minLength: 1, maxLength: 25 }
  ),
  restarts: of([0, 0, 3])
}

describe("spreading", () => {
  it.prop(
    "a rumor reaches every node once in spite of losses and restarts, and then all nodes are silent",
    scenario,
    (input) => {
      const { cluster, delivered, ids } = run(input)
      for (const [id, rumors] of delivered) {
        assert.deepStrictEqual([...rumors].sort(), [...ids].sort(), `at ${id}`)
      }
      const { payloadMessages, redundant } = cluster.report()
      // every payload that was sent counts as either new, redundant or lost
      const fresh = ids.length * (input.nodes - 1)
      assert.isAtLeast(payloadMessages, fresh + (input.restarts === 0 && input.loss === 0 ? redundant : 0))
      cluster.advance(60_000)
      for (const { machine } of cluster.labs) {
        assert.deepStrictEqual(machine.held, { rumors: 0, bytes: 0 })
        assert.strictEqual(machine.pendingRequests, 0)
      }
      if (input.strategy !== "always") assert.isTrue(cluster.isQuiet)
    },
    { timeout: 120_000, arbitrary: { runs: scaled(20, 60) } }
  )

  it("a rumor spreads in the same way in every run with the same seed", () => {
    const input = {
      strategy: "directMailWithRepair",
      selection: 0,
      nodes: 20,
      loss: 10,
      delay: 30,
      restarts: 2,
      publishes: Array.from({ length: 20 }, (_, index) => ({ wait: index % 7, index: index * 5, size: 100 * index }))
    } as const
    const once = run(input)
    const again = run(input)
    assert.deepStrictEqual(once.cluster.report(), again.cluster.report())
    assert.deepStrictEqual([...once.delivered], [...again.delivered])
  })
})
