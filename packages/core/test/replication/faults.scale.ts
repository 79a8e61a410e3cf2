/** Run with `pnpm test:scale -t "maps agree"`, or with `-t "replicas agree"`. */
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { replicaSearch } from "./search.ts"

class Numbers extends ReplicatedMap.Service<Numbers>()("test/Numbers", { key: Schema.Int, value: Schema.Int }) {}

const nodes = ["n0", "n1", "n2", "n3", "n4"]

/**
 * Writes and deletes keys on all nodes except the last one. Afterwards, waits until all nodes have the latest write
 * of each key.
 */
const program = (sim: Simulation.Simulation<Numbers>) =>
  Effect.gen(function*() {
    const last = new Map<number, { readonly version: ReplicatedMap.Version; readonly value: number | undefined }>()
    const isLater = (a: ReplicatedMap.Version, b: ReplicatedMap.Version) =>
      a.timestamp.millis - b.timestamp.millis || a.timestamp.counter - b.timestamp.counter ||
      (a.timestamp.node > b.timestamp.node ? 1 : -1)
    const write = Effect.fnUntraced(function*(node: string, key: number, value: number | undefined) {
      const version = yield* sim.on(
        node,
        Numbers.use((numbers) => value === undefined ? numbers.delete(key) : numbers.set(key, value))
      )
      const former = last.get(key)
      if (former === undefined || isLater(version, former.version) > 0) last.set(key, { version, value })
    })
    yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
    for (let key = 0; key < 50; key++) yield* write("n0", key, key)
    for (let step = 0; step < 100; step++) {
      yield* write(nodes[step % 4]!, step % 20, step % 3 === 0 ? undefined : 100 + step)
      yield* sim.advance("300 millis")
    }
    yield* sim.heal
    const expected = [...last].flatMap(([key, { value }]) => value === undefined ? [] : [[key, value]])
    const held = (node: string) =>
      sim.on(
        node,
        Effect.map(Numbers.use((numbers) => numbers.entries), (entries) => JSON.stringify([...entries].sort()))
      )
    for (let i = 0; i < 120; i++) {
      const all = yield* Effect.forEach(nodes, held)
      if (all.every((entries) => entries === JSON.stringify([...expected].sort()))) return
      yield* sim.advance("1 second")
    }
    assert.deepStrictEqual(
      yield* Effect.forEach(nodes, held),
      Array(nodes.length).fill(JSON.stringify(expected.sort()))
    )
  })

describe("maps agree on the latest writes", { timeout: 3_600_000 }, () => {
  it("after network faults, in 1000 random schedules", () => {
    const found = Simulation.explore({
      nodes,
      layer: Numbers.layer,
      faults: Fault.arbitraryUnsafe(nodes, {
        kinds: ["Partition", "OneWayPartition", "Link", "Pause", "ResetConnections"],
        from: "5 seconds",
        within: "30 seconds",
        longest: "20 seconds"
      }),
      seeds: 1000,
      maxShrinks: 50,
      program
    })
    assert(found._tag === "Passed", Simulation.format(found))
  })
})

it("replicas agree and keep acknowledged writes after faults of all kinds, in 1,000 random schedules", {
  timeout: 3_600_000
}, () => {
  const found = Simulation.explore({ ...replicaSearch({}), seeds: 1000 })
  assert(found._tag === "Passed", Simulation.format(found))
})
