import { assert, describe, it } from "@effect/vitest"
import { type Address, fromStringUnsafe } from "../../../../src/Address.ts"
import { addressOf, peer, SwimNode } from "../swim/harness.ts"

const service = fromStringUnsafe("gossip.apps:7946")

/** Makes a node that sends no probes, so that its members keep their status. */
const make = (seeds: ReadonlyArray<Address> = []) =>
  new SwimNode({
    seeds,
    settings: { probeInterval: 3_600_000, probeTimeout: 1_800_000, syncInterval: 86_400_000, deadRetention: 60_000 }
  })

const syncResponse = (index: number) =>
  ({
    _tag: "SyncResponse",
    id: `n${index}`,
    address: addressOf(index),
    table: 1,
    updates: [peer(index).alive]
  }) as const

/** Answers the next lookup of a host name. */
const resolve = (node: SwimNode, indices: ReadonlyArray<number>, problem = "") => {
  const [lookup] = node.lookups.splice(0)
  node.step(() => lookup!.onResolved(indices.map(addressOf), problem))
}

/**
 * Advances time by the given number of seconds. Returns each address that the node has contacted, with the second in
 * which it did so.
 */
const contacts = (node: SwimNode, seconds: number) => {
  const contacted: Array<readonly [second: number, to: Address]> = []
  for (let second = 1; second <= seconds; second++) {
    node.advance(1000)
    for (const request of node.takeRequests()) {
      contacted.push([second, request.to])
      node.answer(request, undefined, "no")
    }
  }
  return contacted
}

describe("joining", () => {
  it("does not contact a seed again while an attempt is still open", () => {
    const node = make([addressOf(1)])
    node.advance(8000)
    assert.strictEqual(node.takeRequests().length, 1)
  })

  it("contacts the addresses of a host name, three at a time, until one of them answers", () => {
    const node = make()
    const join = node.join(service)
    // the name also resolves to the address of this node
    resolve(node, [0, 1, 2, 3, 4, 5, 6])
    assert.strictEqual(node.syncs.length, 3)
    node.answer(node.syncs[0]!, undefined, "no")
    assert.strictEqual(node.syncs.length, 4)
    assert.isUndefined(join.result)
    const answering = node.syncs[3]!
    node.answer(answering, syncResponse([1, 2, 3, 4, 5, 6].find((index) => addressOf(index) === answering.to)!))
    assert.deepStrictEqual(join.result, [])
    node.answer(node.syncs[1]!, undefined, "no")
    assert.strictEqual(node.syncs.length, 4)
    assert.notInclude(node.syncs.map(({ to }) => to), node.address)
  })

  it("fails if the host name has no address, or if none of its addresses answers", () => {
    const node = make()
    const unknown = node.join(service)
    resolve(node, [], "no address is known")
    assert.deepStrictEqual(unknown.result, [{ seed: service, problem: "no address is known" }])
    const silent = node.join(service)
    resolve(node, [1, 2])
    for (const request of node.takeRequests()) node.answer(request, undefined, "it cannot be reached")
    assert.deepStrictEqual(silent.result, [{ seed: service, problem: "it cannot be reached" }])
  })

  it("keeps resolving host names while the node runs, and contacts addresses that belong to no known live member", () => {
    const node = make([service])
    resolve(node, [1])
    node.answer(node.takeRequests()[0]!, syncResponse(1))
    assert.deepStrictEqual(contacts(node, 30), [])
    resolve(node, [1, 2, 3])
    node.receive(peer(3).alive)
    const contacted = contacts(node, 120).map(([, to]) => to)
    assert.include(contacted, addressOf(2))
    assert.notInclude(contacted, addressOf(3))
  })

  it("tries to reach a dead member often at first, and less often later", () => {
    const node = make()
    node.receive(peer(1).alive)
    node.receive({ ...peer(1).dead, incarnation: peer(1).incarnation + 1 })
    node.die(peer(1, peer(1).incarnation + 1))
    node.requests = []
    const seconds = contacts(node, 600).map(([second]) => second)
    for (const [from, to, least, most] of [[0, 5, 2, 5], [5, 60, 6, 14], [60, 600, 15, 25]] as const) {
      const count = seconds.filter((second) => second > from && second <= to).length
      assert.isTrue(count >= least && count <= most, `${count} times from ${from} s to ${to} s`)
    }
  })

  it("sets no timers while no member is missing", () => {
    const node = make()
    node.receive(peer(1).alive)
    node.advance(10_000)
    const { size } = node.timers
    node.advance(30_000)
    assert.strictEqual(node.timers.size, size)
    assert.deepStrictEqual(node.requests, [])
  })

  it("logs one warning while the node runs alone, and a message when it finds other nodes", () => {
    const node = make([addressOf(1)])
    for (const request of node.takeRequests()) node.answer(request, syncResponse(0))
    node.advance(60_000)
    assert.deepStrictEqual(node.logs, [
      "Warn: this node runs alone: no other node answers. It keeps trying (seeds: 10.0.0.1:7946). "
      + "If other nodes run, check their addresses, the cluster key and the firewall"
    ])
    node.receive(peer(9).alive)
    const updates = [1, 2, 3].map((index) => peer(index).alive)
    node.answer(node.syncs.at(-1)!, { ...syncResponse(1), updates })
    assert.strictEqual(
      node.logs.at(-1),
      "Info: merged with other nodes through 10.0.0.1:7946: 5 live members, 2 before"
    )
  })
})
