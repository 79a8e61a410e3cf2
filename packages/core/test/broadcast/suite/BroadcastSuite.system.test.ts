import * as DirectMail from "@effect-gossip/core/DirectMail"
import * as DirectMailWithRepair from "@effect-gossip/core/DirectMailWithRepair"
import * as RumorMongering from "@effect-gossip/core/RumorMongering"
import { type Host, type Rumor, Strategy, type StrategyInstance } from "@effect-gossip/core/Strategy"
import { assert, describe, it } from "@effect/vitest"
import * as Layer from "effect/Layer"
import type { Case } from "../../support/conformance.ts"
import type * as BroadcastSuite from "./BroadcastSuite.ts"
import { cases } from "./cases.ts"
import { assertAllConditions } from "./conditions.ts"

// -----------------------------------------------------------------------------
// broken strategies
// -----------------------------------------------------------------------------

/** Makes a variant of direct mail that uses the given function to send rumors. */
const mail = (push: (host: Host, to: Parameters<Host["push"]>[0], rumor: Rumor) => void) =>
  Layer.succeed(Strategy, {
    kind: 200,
    name: "test",
    roundInterval: 1000,
    make: (host): StrategyInstance => ({
      onRumor: (rumor, { from }) => {
        if (from !== undefined) return
        for (const peer of host.selector.next(host.members.size)) push(host, peer.address, rumor)
      },
      onDuplicate: () => {},
      receive: () => {},
      onRound: () => false,
      forget: () => {}
    })
  })

const unrepaired = { antiEntropy: { mode: "off" } } as const

const altered = (payload: Uint8Array) => {
  const copy = payload.slice()
  copy[copy.length - 1]! ^= 1
  return copy
}

// -----------------------------------------------------------------------------
// running the suite
// -----------------------------------------------------------------------------

/** Returns the test of the suite with this name. */
const named = (options: BroadcastSuite.Options, name: string): Case => {
  const found = cases(options).find((test) => test.name === name)
  assert(found !== undefined, `there is no test "${name}"`)
  return found
}

const problemOf = (options: BroadcastSuite.Options, name: string): string | undefined => {
  try {
    named(options, name).run()
    return undefined
  } catch (error) {
    assert(error instanceof Error)
    return error.message
  }
}

const faults: ReadonlyArray<{
  readonly what: string
  readonly options: BroadcastSuite.Options
  /** The name of the test that detects the bug. `says` matches its failure message. */
  readonly test: string
  readonly says: RegExp
}> = [
  {
    what: "sends nothing",
    options: { strategy: mail(() => {}), broadcast: unrepaired },
    test: "all nodes receive a published message once",
    says: /expected 8 nodes to receive the messages within 10s, but n1 did not receive 1 of them, first 0/
  },
  {
    what: "omits one node",
    options: {
      strategy: mail((host, to, rumor) => to === "10.0.0.8:7946" ? undefined : host.push(to, rumor)),
      broadcast: unrepaired
    },
    test: "nodes without the topic relay its messages",
    says: /n7 did not receive/
  },
  {
    what: "is too slow",
    options: {
      strategy: RumorMongering.layer({ eager: false, roundInterval: "5 seconds" }),
      bounds: { spread: "2 seconds" }
    },
    test: "all nodes receive a published message once",
    says: /within 2s, but n\d did not receive/
  },
  {
    what: "gives a message two IDs",
    options: {
      strategy: mail((host, to, rumor) => {
        host.push(to, rumor)
        host.push(to, { ...rumor, id: (rumor.id + 1) % 1000 })
      })
    },
    test: "all nodes receive a published message once",
    says: /n\d received \d twice/
  },
  {
    what: "does not count hops",
    options: { strategy: mail((host, to, rumor) => host.push(to, { ...rumor, hops: 100 })) },
    test: "a message contains its publisher, time and number of hops",
    says: /expected 101 to be below 8/
  },
  {
    what: "reports a wrong publisher",
    options: { strategy: mail((host, to, rumor) => host.push(to, { ...rumor, origin: "n5" })) },
    test: "a message contains its publisher, time and number of hops",
    says: /expected 'n5' to equal 'n0'/
  },
  {
    what: "changes payloads",
    options: { strategy: mail((host, to, rumor) => host.push(to, { ...rumor, payload: altered(rumor.payload) })) },
    test: "payloads around the size of a datagram arrive unchanged",
    says: /the body of \d+ at n\d|did not receive|unexpectedly/
  },
  {
    what: "loses large payloads",
    options: {
      strategy: mail((host, to, rumor) => rumor.isLarge ? undefined : host.push(to, rumor)),
      broadcast: unrepaired
    },
    test: "several large payloads arrive unchanged",
    says: /did not receive/
  },
  {
    what: "refuses valid payload sizes",
    options: { strategy: DirectMailWithRepair.layer(), broadcast: { maxPayloadSize: 500_000 } },
    test: "a payload of maximum size arrives, and a larger one is refused",
    // the header of a batch takes 24 bytes
    says: /above the limit of 499976 bytes/
  },
  {
    what: "does not repair losses",
    options: { strategy: DirectMail.layer(), broadcast: unrepaired },
    test: "all nodes receive all messages once, in spite of loss",
    says: /did not receive/
  },
  {
    what: "does not repair outages",
    options: { strategy: DirectMailWithRepair.layer(), broadcast: unrepaired },
    test: "after a short partition, both sides receive the messages that they missed",
    says: /within 1m, but n\d did not receive/
  },
  {
    what: "keeps messages for too short a time",
    options: { strategy: DirectMailWithRepair.layer(), broadcast: { retention: "5 seconds" } },
    test: "after a partition, each half receives the messages of the other half",
    says: /did not receive/
  },
  {
    what: "sends messages while idle, contrary to its options",
    options: { strategy: RumorMongering.layer({ mode: "pull" }) },
    test: "nodes send no broadcasts before a message is published and after it has reached all nodes",
    says: /messages of n0: expected \d+ to equal/
  },
  {
    what: "throws and restarts the protocol",
    options: {
      strategy: mail((host, to, rumor) => {
        host.push(to, rumor)
        if (to === "10.0.0.4:7946" && host.now > 0) throw new Error("thrown, as the test wants")
      })
    },
    test: "all nodes receive a published message once",
    says: /has a defect on node n\d.*thrown, as the test wants/
  }
]

describe("BroadcastSuite", { timeout: 60_000 }, () => {
  for (const { options, says, test, what } of faults) {
    it(`fails for a strategy that ${what}`, () => {
      const problem = problemOf(options, test)
      assert.isDefined(problem, `"${test}" passed`)
      assert.match(problem, says)
      // the message contains the seed, so that a user can reproduce the failure
      assert.match(problem, /\(seed 0, 8 nodes on [\w\s%]+\)$/)
    })
  }

  for (const test of new Set(faults.map((fault) => fault.test))) {
    it(`passes for direct mail: ${test}`, () => {
      assert.isUndefined(problemOf({ strategy: mail((host, to, rumor) => host.push(to, rumor)) }, test))
    })
  }

  it("reports the seed and the cluster size", () => {
    const options = { strategy: DirectMail.layer(), bounds: { spread: 0 }, seed: "a seed", nodes: [5] }
    const problem = problemOf(options, "all nodes receive a published message once")
    assert.match(problem!, /\(seed "a seed", 5 nodes on a calm network\)$/)
  })

  it("runs each test for every cluster size on every network", () => {
    assertAllConditions([3, 7], (options) => cases({ strategy: DirectMail.layer(), nodes: [3, 7], ...options }))
  })

  it("accepts time limits that depend on the cluster size", () => {
    const asked: Array<number> = []
    const options: BroadcastSuite.Options = {
      strategy: DirectMail.layer(),
      nodes: [4, 9],
      bounds: (nodes) => (asked.push(nodes), { spread: nodes / 10 })
    }
    assert.match(problemOf(options, "all nodes receive a published message once")!, /within 400000ns/)
    assert.deepStrictEqual(asked, [4, 9])
  })

  it("refuses clusters with fewer than 3 nodes", () => {
    for (const nodes of [2, 4.5, 0]) {
      const [only, ...others] = cases({ strategy: DirectMail.layer(), nodes: [nodes] })
      assert.throws(() => only!.run(), RangeError, `received ${nodes}`)
      assert.isEmpty(others)
    }
  })
})
