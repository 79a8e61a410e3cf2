/** The two sides of a call read what their schemas decode from the encoded value of the other side, or get an error. */
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Layer, Option, Schema, Stream } from "effect"
import { ClusterSchema, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"

type Codec = Schema.Codec<unknown, unknown>

/** Declares an entity of each kind, whose data has the field `x` with this schema. */
const release = (x: Codec) => {
  const Data = Schema.Struct({ x })
  const rpcs = [
    Rpc.make("Put", { payload: Data }),
    Rpc.make("Get", { success: Data }),
    Rpc.make("Fail", { error: Schema.TaggedStruct("Failed", { data: Data }) }),
    Rpc.make("Watch", { success: Data, stream: true })
  ]
  const make = (type: string) => Entity.make(type, rpcs)
  return {
    ordinary: make("Ordinary"),
    persisted: make("Persisted").annotateRpcs(ClusterSchema.Persisted, true),
    durable: make("Durable"),
    Durables: DurableEntity.make(make("Durable"), { state: Schema.Int, initial: 0, event: Data })
  }
}

/** A schema of the field `x`, and the value that a release with this schema sends. */
type Side = readonly [Codec, unknown]

const assertRead = (exit: Exit.Exit<unknown, unknown>, [from, value]: Side, [to]: Side, label: string) => {
  const expected = Schema.decodeOption(to)(Schema.encodeSync(from)(value))
  if (Option.isSome(expected)) assert.deepStrictEqual(exit, Exit.succeed({ x: expected.value }), label)
  else assert.match(Exit.isFailure(exit) ? Cause.pretty(exit.cause) : "", /Expected .*"x"/s, label)
}

const check = (callerSide: Side, hostSide: Side) => {
  const caller = release(callerSide[0])
  const host = release(hostSide[0])
  const data = { x: hostSide[1] }
  const payloads: Array<unknown> = []
  const handlers = host.ordinary.of({
    Put: ({ payload }) => Effect.asVoid(Effect.sync(() => payloads.push(payload))),
    Get: () => Effect.succeed(data),
    Fail: () => Effect.fail({ _tag: "Failed" as const, data }),
    Watch: () => Stream.make(data)
  })
  const entities = Layer.mergeAll(
    host.ordinary.toLayer(handlers),
    host.persisted.toLayer(handlers),
    host.Durables.toLayer((state) => ({ ...handlers, Get: () => Effect.as(state.emit(data), data) }))
  )

  const callAll = Effect.gen(function*() {
    const events = Stream.filter(caller.Durables.follow("a"), (update) => update._tag === "Event")
    const follower = yield* Effect.forkChild(Stream.runHead(Stream.map(events, ({ event }) => event)))
    yield* Effect.sleep("1 second")

    for (const kind of ["ordinary", "persisted", "durable"] as const) {
      const client = (yield* caller[kind].client)("a")
      const put = yield* Effect.exit(Effect.map(client.Put({ x: callerSide[1] }), () => payloads.pop()))
      assertRead(put, callerSide, hostSide, `${kind}: payload`)
      assert.isEmpty(payloads, "a handler has run although its call has failed")
      const replies = {
        reply: yield* Effect.exit(client.Get()),
        error: yield* Effect.exit(Effect.catchTag(client.Fail(), "Failed", (error) => Effect.succeed(error.data))),
        stream: yield* Effect.exit(Effect.map(Stream.runCollect(client.Watch()), ([first]) => first))
      }
      for (const [part, exit] of Object.entries(replies)) assertRead(exit, hostSide, callerSide, `${kind}: ${part}`)
    }
    assertRead(Exit.map(yield* Fiber.await(follower), Option.getOrThrow), hostSide, callerSide, "event")
  })

  // With one shard, one node hosts all entities. The other node calls them with the schemas of the other release.
  const layer = ClusterTest.layer(entities, { persistMessages: true, shardingConfig: { shardsPerGroup: 1 } })
  Simulation.runSync({ nodes: 2, seed: 1, layer, minimumLogLevel: "None" }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "20 seconds", every: "500 millis" })
      const owner = yield* ClusterTest.runnerOf(sim, host.ordinary, "a")
      yield* sim.on(owner === "n0" ? "n1" : "n0", callAll)
      // A caller in the process of the entity always has the entity's schemas.
      if (callerSide === hostSide) yield* sim.on(owner, callAll)
    }))
}

const old: Side = [Schema.String, "CHF"]

const changes: Record<string, Side> = {
  "becomes optional": [Schema.optional(Schema.String), "USD"],
  "becomes nullable": [Schema.NullOr(Schema.String), "USD"],
  "becomes null": [Schema.NullOr(Schema.String), null],
  "gets a default": [Schema.String.pipe(Schema.withDecodingDefault(Effect.succeed("EUR"))), "USD"],
  "changes its type": [Schema.Int, 756]
}

describe.each(Object.entries(changes))("a field %s", (_, changed) => {
  it("an old caller and a new entity read the right value, or fail", () => check(old, changed))
  it("a new caller and an old entity read the right value, or fail", () => check(changed, old))
})

it("local and remote callers keep the types of values", () => {
  const side: Side = [
    Schema.Tuple([Schema.Date, Schema.Uint8Array, Schema.Option(Schema.BigInt)]),
    [new Date(1001), Uint8Array.of(1), Option.some(5n)]
  ]
  check(side, side)
})
