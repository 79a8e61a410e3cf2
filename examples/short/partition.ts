/** A partition splits five simulated nodes. Both sides write to a map, and anti-entropy merges the copies later. */
import { ReplicatedMap, Replication } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { Effect, Option, Schema } from "effect"

class Menu extends ReplicatedMap.Service<Menu>()("Menu", { key: Schema.String, value: Schema.String }) {}

const nodes = ["a", "b", "c", "d", "e"]
const keys = ["soup", "drink", "dessert"]
const get = (key: string) => Menu.use((menu) => menu.get(key)).pipe(Effect.map(Option.getOrElse(() => "·")))
const row = (title: string, cells: Array<string>) => [title, ...cells].map((cell) => cell.padEnd(10)).join("").trimEnd()

Simulation.runSync({ nodes, seed: 1, layer: Menu.layer }, (sim) =>
  Effect.gen(function*() {
    const set = (node: string, key: string, value: string) => sim.on(node, Menu.use((menu) => menu.set(key, value)))
    const read = (key: string) => Effect.forEach(nodes, (node) => sim.peek(node, get(key)))

    const show = Effect.fn(function*(title: string) {
      const views = yield* Effect.forEach(nodes, sim.members)
      const live = views.map((members) => members.map(({ id }) => id).sort().join(""))
      console.log(`\n${Math.round(sim.now() / 1000)} s: ${title}\n${row("  node", nodes)}\n${row("  sees", live)}`)
      for (const key of keys) console.log(row(`  ${key}`, yield* read(key)))
    })

    yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
    yield* set("a", "soup", "tomato")
    yield* sim.advance("1 second")
    yield* show("one cluster, and a write has reached all nodes")

    yield* sim.partition(["a", "b"], ["c", "d", "e"])
    yield* set("a", "drink", "tea")
    yield* set("a", "soup", "onion")
    yield* sim.advance("1 second")
    yield* set("e", "dessert", "cake")
    yield* set("e", "soup", "miso")
    // Nodes drop the rumors of these writes after one minute, so anti-entropy must find the differences.
    yield* sim.advance("2 minutes")
    yield* show("a partition, and both sides have written")

    yield* sim.heal
    const isEqual = (key: string) => Effect.map(read(key), (values) => new Set(values).size === 1)
    yield* sim.until(sim.isAgreed, { atMost: "2 minutes" })
    for (const key of keys) yield* sim.until(isEqual(key), { atMost: "1 minute" })
    yield* show("healed. The later soup has won, and the onion soup is lost")

    const repaired = nodes.map((node) =>
      sim.count(node, Replication.Metrics.replicaEntriesTransferred, { direction: "in" })
    )
    console.log(`\nAnti-entropy has sent only the differences: ${repaired.reduce((a, b) => a + b)} entries.`)
  }))
