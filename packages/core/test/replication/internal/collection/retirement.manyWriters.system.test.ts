import { assert, it } from "@effect/vitest"
import { statesOf } from "../../../../src/crdt/states.ts"
import { atMillis, zero } from "../../../../src/replication/internal/clock/timestamp.ts"
import { packBatch } from "../../../../src/replication/internal/collection/encoding.ts"
import { GCounter } from "../../../crdt/throwing.ts"
import { scaled } from "../../../support/scale.ts"
import { Cluster } from "../cluster.ts"

const processes = scaled(20_000, 100_000)
const day = 86_400_000
const key = new Uint8Array(0)

it(
  `a counter is exact and small after the rumors of ${processes} processes, at 100 a day`,
  { timeout: 600_000 },
  () => {
    const states = statesOf(GCounter.kind)
    const cluster = new Cluster(1, { kind: { _tag: "crdt", states }, antiEntropy: { interval: day / 48 } }).open()
    const node = cluster.nodes[0]!
    for (let count = 1; count <= processes; count++) {
      const incarnation = cluster.wallClockOf(0)
      const name = `api-7d9f8c6b54-${count}`
      const value = states.encode(GCounter.increment(GCounter.empty, { node: name, incarnation }))
      const writes = [{ time: atMillis(incarnation), key, value }]
      node.receiveRumor(packBatch({ incarnation, previous: zero, writes }), name)
      cluster.advance(day / 100)
      node.events.length = 0
      if (count % 1000 !== 0) continue
      const state = node.handle.read(key)!.state as typeof GCounter.empty
      assert.strictEqual(GCounter.value(state), count)
      assert.isBelow(states.encode(state)!.length, 12_000)
      assert.isBelow(node.collection.writes.observed.size, 130)
    }
  }
)
