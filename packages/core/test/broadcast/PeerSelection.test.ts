import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Address from "../../src/Address.ts"
import * as PeerSelection from "../../src/broadcast/PeerSelection.ts"
import { MemberList } from "../../src/node/internal/link/memberList.ts"
import type { Peer } from "../../src/node/Protocol.ts"
import { between } from "../support/arbitraries.ts"
import { generator } from "../support/generator.ts"

const address = Address.makeUnsafe({ host: "10.0.0.1", port: 7946 })

const listOf = (ids: Iterable<string>) => {
  const peers = new MemberList()
  for (const id of ids) peers.set(id, address)
  return peers
}
const numbered = (count: number) => listOf(Array.from({ length: count }, (_, index) => `n${index}`))
const ids = (chosen: ReadonlyArray<Peer>) => chosen.map((peer) => peer.id)

const all = [PeerSelection.uniform, PeerSelection.spatial, PeerSelection.shuffledRoundRobin, PeerSelection.ring]

for (const selection of all) {
  describe(selection.name, () => {
    const step = Arbitrary.all({
      came: Arbitrary.array(Arbitrary.schema(between(0, 12)), { maxLength: 3 }),
      gone: Arbitrary.array(Arbitrary.schema(between(0, 12)), { maxLength: 3 }),
      count: Arbitrary.schema(between(0, 15))
    })

    it.prop(
      "returns the requested number of distinct live members, or all of them if there are fewer",
      { steps: Arbitrary.array(step, { maxLength: 30 }), seed: Arbitrary.schema(between(0, 1000)) },
      ({ seed, steps }) => {
        const peers = new MemberList({ id: "n6b", zone: "z0" })
        const selector = selection.make("n6b", peers, generator(`${seed}`))
        for (const { came, count, gone } of steps) {
          for (const index of came) peers.set(`n${index}`, address, ["z0", "z1", "z2"][index % 4])
          for (const index of gone) peers.delete(`n${index}`)
          const chosen = selector.next(count)
          assert.strictEqual(chosen.length, Math.min(count, peers.size))
          assert.strictEqual(new Set(ids(chosen)).size, chosen.length)
          for (const peer of chosen) assert.strictEqual(peers.get(peer.id), peer)
        }
      }
    )

    it("makes the same choices for the same seed", () => {
      const run = () => {
        const peers = numbered(20)
        const selector = selection.make("n5", peers, generator("same"))
        const first = ids(selector.next(7))
        peers.delete("n3")
        peers.set("n30", address)
        return [...first, ...ids(selector.next(30)), ...ids(selector.next(1))]
      }
      assert.deepStrictEqual(run(), run())
    })

    it("returns the new address of a member", () => {
      const peers = numbered(3)
      const selector = selection.make("n5", peers, generator("moved"))
      selector.next(3)
      const moved = Address.makeUnsafe({ host: "10.0.0.2", port: 7946 })
      peers.set("n1", moved)
      assert.strictEqual(selector.next(3).find((peer) => peer.id === "n1")?.address, moved)
    })
  })
}

describe("uniform", () => {
  it("chooses all peers equally often, and all pairs of peers as well", () => {
    const nodes = 10
    const rounds = 20_000
    const selector = PeerSelection.uniform.make("self", numbered(nodes), generator("uniform"))
    const single = new Map<string, number>()
    const firsts = new Map<string, number>()
    const pairs = new Map<string, number>()
    const count = (counts: Map<string, number>, key: string) => counts.set(key, (counts.get(key) ?? 0) + 1)
    for (let round = 0; round < rounds; round++) {
      for (const id of ids(selector.next(1))) count(single, id)
      const [first, second, third] = ids(selector.next(3))
      count(firsts, first!)
      for (const pair of [[first, second], [first, third], [second, third]]) count(pairs, pair.sort().join())
    }
    const near = (counts: Map<string, number>, size: number, expected: number) => {
      assert.strictEqual(counts.size, size)
      // five standard deviations
      for (const [key, seen] of counts) assert.closeTo(seen, expected, 5 * Math.sqrt(expected), key)
    }
    near(single, nodes, rounds / nodes)
    near(firsts, nodes, rounds / nodes)
    near(pairs, 45, rounds * 3 / 45)
  })
})

describe("spatial", () => {
  it.each([1, 2, 10, 200])("leaves a zone of %i nodes once in a round, for each other zone equally often", (size) => {
    const peers = new MemberList({ id: "self", zone: "own" })
    for (let index = 1; index < size; index++) peers.set(`near${index}`, address, "own")
    for (let index = 0; index < 50; index++) peers.set(`far${index}`, address, index === 0 ? "small" : "large")
    const selector = PeerSelection.spatial.make("self", peers, generator("spatial"))
    const zones = Array.from({ length: 400 * size }, () => selector.next(1)[0]!.zone)
    for (const other of ["small", "large"]) assert.closeTo(zones.filter((zone) => zone === other).length, 200, 60)
  })

  it("makes the choices of uniform on a node without a zone", () => {
    const peers = numbered(20)
    peers.set("n3", address, "z")
    const run = ({ make }: PeerSelection.PeerSelection) => make("self", peers, generator("same")).next(9)
    assert.deepStrictEqual(run(PeerSelection.spatial), run(PeerSelection.uniform))
  })
})

describe("shuffled round-robin", () => {
  it("chooses each peer once before it chooses any peer again, in a new order each time", () => {
    const selector = PeerSelection.shuffledRoundRobin.make("self", numbered(20), generator("rounds"))
    const rounds = Array.from({ length: 10 }, () => Array.from({ length: 20 }, () => selector.next(1)[0]!.id))
    for (const round of rounds) assert.strictEqual(new Set(round).size, 20)
    assert.strictEqual(new Set(rounds.map((round) => round.join())).size, 10)
  })

  it.prop(
    "chooses each peer within two passes",
    {
      nodes: Arbitrary.schema(between(1, 20)),
      counts: Arbitrary.array(Arbitrary.schema(between(1, 7)), { minLength: 1, maxLength: 5 }),
      seed: Arbitrary.schema(between(0, 1000))
    },
    ({ counts, nodes, seed }) => {
      const selector = PeerSelection.shuffledRoundRobin.make("self", numbered(nodes), generator(`${seed}`))
      const choices: Array<string> = []
      for (let call = 0; choices.length < 6 * nodes; call++) {
        choices.push(...ids(selector.next(counts[call % counts.length]!)))
      }
      for (let index = 0; index < nodes; index++) {
        let last = -1
        for (
          let position = choices.indexOf(`n${index}`);
          position !== -1;
          position = choices.indexOf(`n${index}`, position + 1)
        ) {
          assert.isBelow(position - last, 2 * nodes)
          last = position
        }
        assert.isBelow(choices.length - last, 2 * nodes)
      }
    }
  )

  it("a new member is chosen before any peer is chosen again", () => {
    const peers = numbered(10)
    const selector = PeerSelection.shuffledRoundRobin.make("self", peers, generator("new"))
    const before = ids(selector.next(4))
    peers.set("late", address)
    const rest = ids(selector.next(7))
    assert.sameMembers([...before, ...rest], [...Array.from({ length: 10 }, (_, index) => `n${index}`), "late"])
  })
})

describe("ring", () => {
  it("chooses the members that come after this node when sorted by name", () => {
    const peers = listOf(["a", "e", "c", "g"])
    const next = (self: string, count: number) =>
      ids(PeerSelection.ring.make(self, peers, generator("ring")).next(count))
    assert.deepStrictEqual(next("d", 1), ["e"])
    assert.deepStrictEqual(next("d", 3), ["e", "g", "a"])
    assert.deepStrictEqual(next("z", 2), ["a", "c"])
    assert.deepStrictEqual(next("A", 9), ["a", "c", "e", "g"])
  })

  it("takes members that join or leave into account at once", () => {
    const peers = listOf(["a", "c", "e"])
    const selector = PeerSelection.ring.make("b", peers, generator("ring"))
    assert.deepStrictEqual(ids(selector.next(1)), ["c"])
    peers.delete("c")
    assert.deepStrictEqual(ids(selector.next(1)), ["e"])
    peers.set("bb", address)
    assert.deepStrictEqual(ids(selector.next(1)), ["bb"])
  })
})

describe("the layers", () => {
  it.effect("each layer provides its peer selection to the node", () =>
    Effect.gen(function*() {
      for (
        const [layer, selection] of [
          [PeerSelection.layerUniform, PeerSelection.uniform],
          [PeerSelection.layerShuffledRoundRobin, PeerSelection.shuffledRoundRobin],
          [PeerSelection.layerSpatial, PeerSelection.spatial],
          [PeerSelection.layerRing, PeerSelection.ring]
        ] as const
      ) {
        assert.deepStrictEqual({ ...yield* Effect.provide(PeerSelection.PeerSelection, layer) }, selection)
      }
    }))
})
