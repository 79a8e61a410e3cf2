import { assert, describe, it } from "@effect/vitest"
import { Cluster, type Lab } from "./harness.ts"

const idsAt = (lab: Lab) => lab.delivered.filter(({ topic }) => topic === "topic").map(({ id }) => id)

describe("anti-entropy under load", () => {
  it("a node that joins a cluster with full stores gets all new rumors, although the network loses 5%", () => {
    const cluster = new Cluster(3, { maxBytes: 4 * 1024 * 1024, skipsOlderRumors: true })
    const publish = (count: number) => {
      const id = cluster.publish(count % 2, new Uint8Array(450))
      cluster.advance(1)
      return id
    }
    for (let count = 0; count < 50_000; count++) publish(count)
    cluster.replace(2)
    cluster.loses = () => cluster.random.nextDoubleUnsafe() < 0.05
    const published = new Set(Array.from({ length: 20_000 }, (_, count) => publish(count)))
    cluster.advance(5000)
    const ids = idsAt(cluster.labs[2]!).filter((id) => published.has(id))
    assert.deepStrictEqual([ids.length, new Set(ids).size], [20_000, 20_000])
  })
})
