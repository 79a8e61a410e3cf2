/** A write that the store has refused stays in memory. So its retry has nothing to write, but must still wait for the store. */
import { Crdt, ReplicaStore, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const TagSet = Crdt.ORSet(Schema.String)
class Tags extends ReplicatedCrdt.Service<Tags>()("Tags", { crdt: TagSet }) {}

const options = { nodes: 1, layer: Layer.merge(Flags.layer, Tags.layer), parts: ReplicaStore.layerKeyValueStore() }

const readAll = Effect.all([Flags.use((flags) => flags.entries), Tags.use((tags) => tags.value)])

type Update = Effect.Effect<
  Option.Option<unknown>,
  Error & { readonly reason: { readonly _tag: string } },
  Flags | Tags
>

const updates: Record<string, Update> = {
  "changes a value": Flags.use((flags) => flags.update("sale", () => Option.some(false))),
  "deletes a key": Flags.use((flags) => flags.update("sale", Option.none)),
  "removes an element of a CRDT": Tags.use((tags) => tags.update((state) => TagSet.remove(state, "sale")))
}

for (const [action, update] of Object.entries(updates)) {
  it.simulation(
    `the retry of an update that ${action} succeeds only when the change is stored`,
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
        yield* sim.on("n0", Tags.use((tags) => tags.update((state, writer) => TagSet.add(state, writer, "sale"))))
        const disk = yield* sim.disk("n0")
        yield* disk.setFaults({ full: true })
        const { reason } = yield* sim.on("n0", Effect.flip(Effect.retry(update, { times: 2 })))
        assert.strictEqual(reason._tag, "StoreFull")

        yield* disk.resetFaults
        assert.deepStrictEqual(yield* sim.on("n0", update), Option.none())
        const acknowledged = yield* sim.on("n0", readAll)
        yield* sim.crash("n0")
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* sim.on("n0", readAll), acknowledged)
      })
  )
}

it.simulation(
  "`restoreDropped` waits for the store even if nothing is left to restore",
  options,
  (sim) =>
    Effect.gen(function*() {
      const disk = yield* sim.disk("n0")
      yield* disk.setFaults({ full: true })
      yield* sim.on("n0", Effect.flip(Flags.use((flags) => flags.set("sale", true))))
      const { reason } = yield* sim.on("n0", Effect.flip(Flags.use((flags) => flags.restoreDropped)))
      assert.strictEqual(reason._tag, "StoreFull")
    })
)

it.simulation(
  "an update that changes nothing needs no disk if all is stored",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", Flags.use((flags) => flags.set("sale", true)))
      yield* (yield* sim.disk("n0")).setFaults({ full: true })
      const version = yield* sim.on("n0", Flags.use((flags) => flags.update("sale", (value) => value)))
      assert.deepStrictEqual(version, Option.none())
    })
)
