import { type BroadcastError, Metrics as BroadcastMetrics } from "@effect-gossip/core/Broadcast"
import { type GossipError, Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import { assert } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type { SimulationError } from "../../support/conformance.ts"
import * as conformance from "../../support/conformance.ts"
import { type Fixture, type Life, News } from "./fixture.ts"

// -----------------------------------------------------------------------------
// waiting
// -----------------------------------------------------------------------------

/**
 * Advances time until `check` finds no problem. If a problem remains after `bound`, the test fails with that problem.
 */
export const eventually = <E>(
  { sim }: Fixture,
  expected: string,
  bound: Duration.Duration,
  check: Effect.Effect<string | undefined, E>
): Effect.Effect<void, E | SimulationError> => conformance.eventually(sim, expected, { atMost: bound }, check)

/** Advances time until all running nodes see each other. */
export const agree = (fixture: Fixture) =>
  eventually(
    fixture,
    "expected all nodes to see each other",
    Duration.seconds(30),
    Effect.map(fixture.sim.isAgreed, (isAgreed) => isAgreed ? undefined : "they do not")
  )

// -----------------------------------------------------------------------------
// news
// -----------------------------------------------------------------------------

/** Publishes a message at a node. */
export const publish = (
  { sim }: Fixture,
  name: string,
  n: number,
  body?: Uint8Array
): Effect.Effect<void, SimulationError | BroadcastError | GossipError> =>
  sim.on(name, News.use((news) => news.publish(body === undefined ? { n } : { n, body })))

/**
 * Describes the first message that a process has missed, received twice or should not have received. Returns
 * `undefined` if there is none.
 */
export const differences = ({ name, told }: Life, expected: Iterable<number>): string | undefined => {
  const missing = new Set(expected)
  const heard = new Set<number>()
  for (const { payload: { n } } of told) {
    if (heard.has(n)) return `${name} received ${n} twice`
    heard.add(n)
    if (!missing.delete(n)) return `${name} received ${n} unexpectedly`
  }
  const [first] = missing
  return first === undefined ? undefined : `${name} did not receive ${missing.size} of them, first ${first}`
}

/** Advances time until each node has received exactly the expected messages. */
export const areTold = (
  fixture: Fixture,
  names: ReadonlyArray<string>,
  expected: Iterable<number>,
  bound: Duration.Duration = fixture.bounds.spread
) => {
  const all = [...expected]
  return eventually(
    fixture,
    `expected ${names.length} nodes to receive the messages`,
    bound,
    Effect.sync(() => {
      for (const name of names) {
        const difference = differences(fixture.journal.of(name), all)
        if (difference !== undefined) return difference
      }
      return undefined
    })
  )
}

export const range = (from: number, to: number): Array<number> =>
  Array.from({ length: to - from }, (_, index) => from + index)

/** Returns the number of broadcast messages that a node has sent. */
export const sent = ({ sim }: Fixture, name: string): number =>
  sim.count(name, BroadcastMetrics.controlMessages) + sim.count(name, BroadcastMetrics.payloadMessages)

/** Returns pseudo-random bytes that depend on the size. */
export const bodyOf = (size: number): Uint8Array =>
  new Uint8Array(size).map((_, index) => Math.imul(size + index, 0x9e3779b1) >>> 24)

/** Asserts the conditions that must hold at the end of every test. */
export const assertSound = ({ journal, sim }: Fixture): void => {
  for (const name of sim.running()) {
    for (const reason of ["TooLarge", "SendFailed", "TopicBufferFull"]) {
      assert.strictEqual(sim.count(name, GossipMetrics.drops, { reason }), 0, `${reason} at ${name}`)
    }
  }
  for (const { name, told } of journal.lives) {
    const heard = new Set<number>()
    for (const { origin, hops, payload: { body, n } } of told) {
      assert.isFalse(heard.has(n), `${name} received ${n} twice`)
      heard.add(n)
      assert.strictEqual(hops === 0, origin === name, `hops of ${n} from ${origin} to ${name}: ${hops}`)
      if (body !== undefined) assert.deepStrictEqual(body, bodyOf(body.length), `the body of ${n} at ${name}`)
    }
  }
}
