import { assert, describe, it } from "@effect/vitest"
import { maxReplicas, replicaId, VersionVector } from "../../../../src/replication/internal/versions/versionVector.ts"
import { type Generator, generator } from "../../../support/generator.ts"

const at = (millis: number, counter = 0) => ({ millis, counter })

const aVector = (random: Generator): VersionVector => {
  const vector = new VersionVector()
  if (random.int(3) === 0) vector.pruneUpTo(at(random.int(4)))
  for (let i = random.int(6); i > 0; i--) {
    vector.raise(replicaId(random.pick(["a", "b", "é"]), random.int(3)), at(random.int(8), random.int(2)))
  }
  return vector
}

const joined = (a: VersionVector, b: VersionVector): VersionVector => {
  const vector = a.clone()
  vector.merge(b)
  return vector
}

describe("version vectors", () => {
  const random = generator("vectors")
  const triples = Array.from({ length: 300 }, () => [aVector(random), aVector(random), aVector(random)] as const)

  it("merging gives the same result regardless of order and repetition", () => {
    for (const [a, b, c] of triples) {
      assert.strictEqual(joined(a, b).hash, joined(b, a).hash)
      assert.strictEqual(joined(joined(a, b), c).hash, joined(a, joined(b, c)).hash)
      assert.strictEqual(joined(a, a).hash, a.hash)
    }
  })

  it("a version vector contains the writes of all vectors that were merged into it", () => {
    for (const [a, b] of triples) {
      const both = joined(a, b)
      for (const each of [a, b]) assert.isTrue(both.descendsUpTo(each, at(Infinity)))
      if (a.descendsUpTo(b, at(Infinity))) assert.strictEqual(both.hash, a.hash)
    }
  })

  it("a version vector does not change when it is packed and unpacked", () => {
    for (const [a] of triples) assert.strictEqual(VersionVector.unpack(a.pack())?.hash, a.hash)
  })

  it("a version vector can cover another one up to a given time, even if it lacks later writes", () => {
    const [a, b] = [new VersionVector(), new VersionVector()]
    a.raise(replicaId("a", 1), at(5))
    b.raise(replicaId("a", 1), at(9))
    assert.isTrue(a.descendsUpTo(b, at(5)))
    assert.isFalse(a.descendsUpTo(b, at(5, 1)))
    assert.isTrue(a.descendsUpTo(b, at(0)))
  })

  it("a version vector is refused if its bytes are incomplete, or if a name is empty", () => {
    const vector = new VersionVector()
    vector.raise(replicaId("a", 1), at(5))
    const bytes = vector.pack()
    for (let size = 0; size < bytes.length; size++) {
      if (size !== 8) assert.isUndefined(VersionVector.unpack(bytes.subarray(0, size)))
    }
    const unnamed = Uint8Array.from(bytes)
    unnamed[9] = 0x20
    assert.isUndefined(VersionVector.unpack(unnamed))
  })

  it("two full vectors drop the same replica if several have the earliest time", () => {
    const rows = Array.from({ length: maxReplicas + 1 }, (_, index) => ({ ...at(1), replica: replicaId("a", index) }))
    const [first, second] = [rows, rows.toReversed()].map((order) => {
      const vector = new VersionVector()
      vector.raiseAll(order)
      return vector
    })
    assert.strictEqual(first!.hash, second!.hash)
  })

  it("a prune replaces all but the last few old replicas with one time", () => {
    const vector = new VersionVector()
    for (let i = 0; i < maxReplicas; i++) vector.raise(replicaId("a", i), at(i + 1))
    const keptRows = 16
    vector.prune(at(100 + keptRows), keptRows)
    assert.strictEqual(vector.size, maxReplicas - 100)
    assert.isTrue(vector.covers("50 a", at(51)))
    assert.isTrue(vector.covers("7 somebody", at(100)))
    assert.isFalse(vector.covers("7 somebody", at(101)))
    assert.isTrue(vector.raise(replicaId("b", 1), at(10_000)))
    vector.prune(at(Infinity), keptRows)
    assert.strictEqual(vector.size, keptRows)
  })

  it("if too many replicas have written within the maximum offline time, a vector keeps those that wrote last", () => {
    const replicas = Array.from({ length: maxReplicas + 2 }, (_, i) => ({ replica: replicaId("a", i), ...at(i + 1) }))
    const [one, other] = [new VersionVector(), new VersionVector()]
    for (const row of replicas) assert.isTrue(one.raise(row.replica, row))
    assert.isFalse(one.raise(replicaId("b", 1), at(2)))
    assert.deepStrictEqual([one.size, one.covers("1 a", at(2)), one.covers("2 a", at(3))], [maxReplicas, false, true])
    other.raiseAll(replicas.toReversed())
    assert.strictEqual(other.hash, one.hash)
  })
})
