import { Crdt, Presence, ReplicatedCrdt, Topic } from "@effect-gossip/core"
import { Operation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Carts, fill, keyOf, protocols, run, schemas, size } from "../../support/deploys.ts"

class Starts extends ReplicatedCrdt.Service<Starts>()("test/Starts", { crdt: Crdt.PNCounter }) {}
class Online extends Presence.Service<Online>()("test/Online", schemas) {}
class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

/** Each process counts its start, lists itself, and publishes all the time. */
const layer = Layer.effectDiscard(Effect.gen(function*() {
  yield* (yield* Online).track(0, "here")
  yield* (yield* Starts).update(Crdt.PNCounter.increment)
  yield* (yield* News).publish("hello").pipe(Effect.delay("300 millis"), Effect.forever, Effect.forkScoped)
})).pipe(Layer.provideMerge([Carts.layer, Starts.layer, Online.layer, News.layer]))

const deploys = {
  "of one node with a surge": { nodes: 1, operation: Operation.rollingDeploy({ names: "new", surge: 1 }) },
  "of two nodes with new names": { nodes: 2, operation: Operation.rollingDeploy({ names: "new" }) },
  "that restarts the only seed": { nodes: 3, operation: Operation.rollingDeploy({ names: "same" }), seeds: ["n0"] },
  "from blue to green": { nodes: 3, operation: Operation.blueGreen() }
}

describe.each(Object.entries(protocols))("with %s and a key", (_, parts) => {
  it.each(Object.entries(deploys))("a deploy %s keeps all data, twice", (_, { nodes, operation, ...gossip }) =>
    run(
      { nodes, parts, layer, gossip: { ...gossip, keys: keyOf(1) } },
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.on("n0", fill(20))
        yield* sim.advance("3 seconds")
        yield* sim.perform(operation)
        yield* sim.perform(operation)
        for (const name of sim.running()) assert.strictEqual(yield* sim.on(name, size), 20, lines.join("\n"))
        yield* sim.advance("10 seconds")
        for (const name of sim.running()) {
          const online = yield* sim.on(name, Online.use(({ entries }) => entries))
          assert.sameMembers(online.map(({ owner }) => owner), [...sim.running()])
          assert.strictEqual(yield* sim.on(name, Starts.use(({ value }) => value)), 3 * nodes)
        }
        assert.deepStrictEqual(lines.filter((line) => /^Error|may lack data/.test(line)), [])
      })
    ), 60_000)
})
