import type { Partition } from "@effect-gossip/testkit/SimulatedNetwork"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Register } from "./fixture.ts"
import { agree, publish } from "./helpers.ts"

const steps = 40

/**
 * The time in transit that this test allows on the network that reorders, in milliseconds. One hop takes up to 120 ms
 * there. The age of a rumor does not include this time, so a new node can take a slightly older rumor for a new one.
 */
const reorderedTransit = 240

export const churn = (test: Register): void => {
  test("while nodes crash and restart, running nodes receive all new messages and no old ones", (fixture) =>
    Effect.gen(function*() {
      const { bounds, isReordering, journal, names, sim } = fixture
      const transit = isReordering ? reorderedTransit : 0
      const draw = (bound: number) => Random.nextIntBetween(0, bound, { halfOpen: true })
      yield* agree(fixture)
      // the published messages, except those that may have ended with their publisher
      const published: Array<{ readonly n: number; readonly by: string; readonly at: number }> = []
      const others = names.slice(1)
      const fewest = (names.length >> 1) + 1
      let cut: { readonly name: string; readonly partition: Partition } | undefined
      const forget = (isLost: (message: typeof published[number]) => boolean) => {
        for (let i = published.length - 1; i >= 0; i--) if (isLost(published[i]!)) published.splice(i, 1)
      }
      const hasReachedOthers = (n: number, by: string) =>
        journal.lives.some(({ name, told }) => name !== by && told.some(({ payload }) => payload.n === n))
      for (let step = 0; step < steps; step++) {
        const name = others[yield* draw(others.length)]!
        const isRunning = sim.running().includes(name)
        switch (yield* draw(6)) {
          case 0: {
            if (!isRunning || sim.running().length <= fewest) continue
            yield* sim.crash(name)
            // the messages that a node published just before it crashed may not have reached any other node
            forget(({ at, by }) => by === name && at > sim.now() - 5000)
            break
          }
          case 1: {
            if (!isRunning || sim.running().length <= fewest) continue
            yield* sim.stop(name)
            break
          }
          case 2: {
            if (!isRunning) yield* sim.start(name)
            break
          }
          case 3: {
            if (cut !== undefined) yield* cut.partition.heal
            cut = cut === undefined && isRunning ? { name, partition: yield* sim.partition([name]) } : undefined
            break
          }
          default: {
            const by = isRunning ? name : names[0]!
            yield* publish(fixture, by, step)
            published.push({ n: step, by, at: sim.now() })
          }
        }
        // A node that ends while it is cut off cannot hand its messages off. It had the only copy of those that had not
        // reached another node before the partition.
        const hasEndedCutOff = cut?.name === name && isRunning && !sim.running().includes(name)
        if (hasEndedCutOff) forget(({ by, n }) => by === name && !hasReachedOthers(n, by))
        yield* sim.advance(100 * (1 + (yield* draw(10))))
      }
      if (cut !== undefined) yield* cut.partition.heal
      yield* sim.advance(bounds.repaired)
      for (const name of sim.running()) {
        const { since, told } = journal.of(name)
        const heard = new Set(told.map(({ payload }) => payload.n))
        for (const { at, by, n } of published) {
          if (at <= since - transit) {
            assert.isFalse(heard.has(n), `${name} started at ${since} and received ${n}, which was published at ${at}`)
          } // the others may not know a node that has just started
          else if (at > since + 5000) assert.isTrue(heard.has(n), `${name} did not receive ${n}, which ${by} published`)
        }
      }
    }))
}
