import { assert, describe, it } from "@effect/vitest"
import { bytesOf, Cluster, type ClusterOptions } from "../cluster.ts"

/** Writes entries of about 100 bytes at once, and returns the sizes of the rumors. */
const rumorsOf = (count: number, options?: ClusterOptions) => {
  const cluster = new Cluster(2, options).open()
  // without summaries, only the rumors can bring the entries
  cluster.loses = (_from, _to, message) => message !== undefined
  cluster.rumorLatency = () => 1
  cluster.advance(100)
  const [writer, reader] = [cluster.nodes[0]!, cluster.nodes[1]!]
  writer.writeAll(Array.from({ length: count }, (_, key) => ({ key: bytesOf(`${key}`), value: new Uint8Array(87) })))
  cluster.advance(100)
  assert.strictEqual(reader.handle.size().keys, count)
  assert.strictEqual(reader.collection.writes.observed.hash, writer.collection.writes.observed.hash)
  return writer.happened("Published").map(({ batch }) => batch.length)
}

describe("the rumors of a map", () => {
  it("fit into datagrams if there are few writes", () => {
    assert.isBelow(Math.max(...rumorsOf(40)), 1300)
  })

  it("carry up to 32 KiB if there are many writes", () => {
    assert.deepStrictEqual(rumorsOf(900).map((size) => Math.ceil(size / 1024)), [32, 32, 25])
  })

  it.each(["maxPayloadSize", "maxRequestSize"])("respect the option %s", (option) => {
    const sizes = rumorsOf(900, { [option]: 20_000, limits: { maxValueSize: 1000 } })
    assert.isAtMost(Math.max(...sizes), 20_000)
  })
})
