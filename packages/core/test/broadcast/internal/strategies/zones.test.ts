import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as DirectMailWithRepair from "../../../../src/broadcast/DirectMailWithRepair.ts"
import { addressOf, Cluster, Lab, rumor } from "../harness.ts"

/** Makes a cluster without anti-entropy, with one node for each letter. A space means no zone. */
const make = (zones: string, options: DirectMailWithRepair.Options = {}) => {
  const cluster = new Cluster(zones.length, {
    strategy: Effect.runSync(DirectMailWithRepair.make(options)),
    antiEntropy: { mode: "off" },
    zoneOf: (index) => zones[index]!.trim() || undefined
  })
  /** The zones that the copies of a payload have entered. */
  const entered: Array<string | undefined> = []
  cluster.loses = (message, from, to) => {
    if (from.members.zone === to.members.zone) return false
    if (message._tag === "Rumor") entered.push(to.members.zone)
    if (message._tag === "PullRequest") entered.push(from.members.zone)
    return false
  }
  const spread = (origin: number, size = 10) => {
    const id = cluster.publish(origin, new Uint8Array(size))
    cluster.advance(1500)
    return cluster.reached(id)
  }
  return { cluster, entered, spread }
}

describe("direct mail with zones", () => {
  it.each([
    { zones: "abc", size: 10 },
    { zones: "abc" + "c".repeat(150), size: 10 },
    { zones: "abc".repeat(10), size: 10, fanOut: 2 },
    { zones: "abc".repeat(10), size: 10, fanOut: 0 },
    { zones: "abc".repeat(10), size: 5000 },
    { zones: "abc".repeat(4), size: 70_000 }
  ])("sends one copy into each zone, and one to each node: case %#", ({ fanOut, size, zones }) => {
    const { cluster, entered, spread } = make(zones, { fanOut })
    assert.strictEqual(spread(0, size), zones.length)
    assert.sameMembers(entered, ["b", "c"])
    assert.strictEqual(cluster.report().payloadMessages, zones.length - 1)
  })

  for (const zones of ["a" + " ".repeat(11), " " + "abc".repeat(4), "a bc  ab c a ".repeat(2)]) {
    it.each([10, 5000, 70_000])(`sends one copy of %i bytes to each node of the mixed cluster "${zones}"`, (size) => {
      const { cluster, spread } = make(zones, { fanOut: 3 })
      assert.deepStrictEqual([spread(0, size), spread(1, size)], [zones.length, zones.length])
      assert.strictEqual(cluster.report().payloadMessages, 2 * (zones.length - 1))
    })
  }

  it("pushes to all nodes at once from a node without a zone, and to such nodes", () => {
    for (const [zones, pushes] of [[" aabbb", 5], ["a   bb", 4]] as const) {
      const { cluster } = make(zones)
      cluster.publish(0)
      assert.strictEqual(cluster.report().payloadMessages, pushes)
    }
  })

  it.each(["abc", "abcabcabc"])("reaches a zone that has no link to the origin, in %s", (zones) => {
    const { cluster, spread } = make(zones)
    cluster.loses = (_, from, to) => [from.members.zone, to.members.zone].sort().join("") === "ab"
    assert.strictEqual(spread(0), zones.length)
  })

  it.each([10, 5000, 70_000])("sends %i bytes through a backup if the gateway is gone", (size) => {
    const { cluster, spread } = make("abbbb")
    let gateway: Lab | undefined
    cluster.loses = (_, __, to) => to === (gateway ??= to)
    assert.strictEqual(spread(0, size), 4)
  })

  it("sends no second copy while a gateway fetches the chunks of a payload", () => {
    const { cluster, entered } = make("abbb")
    cluster.latency = () => 150
    const id = cluster.publish(0, new Uint8Array(1_000_000))
    cluster.advance(10_000)
    assert.strictEqual(cluster.reached(id), 4)
    assert.lengthOf(entered, 4)
  })

  it("ignores zones if there are too many for the origin", () => {
    const node = new Lab({ nodes: 200, zoneOf: String })
    node.publish()
    assert.lengthOf(node.messages("Rumor"), 64)
  })

  it("a peer cannot make the node relay a rumor beyond its zone", () => {
    const node = new Lab({ nodes: 30, zoneOf: (index) => String(index % 3) })
    node.receive(rumor(1, { counter: 2 ** 32 - 1 }), addressOf(1))
    assert.lengthOf(node.messages("Rumor"), 9)
  })
})
