/** The message of a failed call names the call and the cause. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema, Stream } from "effect"
import { ClusterSchema, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { inspect } from "node:util"
import { logFormattedTo } from "../../../../../packages/core/test/support/logs.ts"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"

const Count = Rpc.make("Count", { success: Schema.Int })
const Wait = Rpc.make("Wait")
const Served = Entity.make("Account", [
  Count,
  Wait,
  Rpc.make("Charge"),
  Rpc.make("Watch", { stream: true }),
  Rpc.make("Post").annotate(ClusterSchema.Persisted, true)
])
const payload = { cents: Schema.Int }
const Called = Entity.make("Account", [
  Count,
  Wait,
  Rpc.make("Charge", { payload }),
  Rpc.make("Watch", { payload, stream: true }),
  Rpc.make("Post", { payload }).annotate(ClusterSchema.Persisted, true),
  Rpc.make("Close"),
  Rpc.make("Archive").annotate(ClusterSchema.Persisted, true),
  Rpc.make("Attach", { payload: { file: Schema.Unknown } })
])
const Accounts = Served.toLayer(
  {
    Count: () => Effect.succeed(0.5),
    Wait: () => Effect.never,
    Charge: () => Effect.void,
    Watch: () => Stream.empty,
    Post: () => Effect.void
  },
  { mailboxCapacity: 1 }
)

const Counter = Entity.make("Counter", [Rpc.make("Add", { payload: { step: Schema.Int } })])
const Counters = DurableEntity.make(Counter, { state: Schema.Int, initial: 0 })
  .toLayer(() => ({ Add: () => Effect.void }))

/** The node n0 hosts the only shard, and n1 calls it. */
const setUp = (lines: Array<string> = []) => ({
  nodes: 2,
  minimumLogLevel: "Warn" as const,
  layer: ({ name }: { readonly name: string }) => {
    const assignedShardGroups = name === "n0" ? ["default"] : []
    const options = { persistMessages: true, shardingConfig: { shardsPerGroup: 1, assignedShardGroups } }
    const entities = name === "n0" ? Layer.merge(Accounts, Counters) : Layer.empty
    const logger = logFormattedTo(lines)
    return Layer.provideMerge(ClusterTest.layer(entities, options), logger)
  }
})

const ann = Effect.map(Called.client, (account) => account("ann"))

const messageOf = <A, E, R>(call: Effect.Effect<A, E, R>) =>
  Effect.map(Effect.exit(call), (exit) => Exit.isFailure(exit) ? (Cause.squash(exit.cause) as Error).message : "")

it.simulation(
  "a request that does not decode names the call, the node and the cause",
  setUp(),
  (sim) =>
    Effect.gen(function*() {
      const account = yield* sim.on("n1", ann)
      const calls = [
        ["Charge", "Expected", account.Charge({ cents: 1 })],
        ["Watch", "Expected", Stream.runDrain(account.Watch({ cents: 1 }))],
        ["Post", "Expected", account.Post({ cents: 1 })],
        ["Close", "known entity RPC", account.Close()],
        ["Archive", "known entity RPC", account.Archive()]
      ] as const
      for (const [tag, cause, call] of calls) {
        const message = yield* sim.on("n1", messageOf(call))
        assert.include(message, `the node n0 could not decode the request ${tag} of Account/ann`)
        assert.include(message, cause)
      }
    })
)

const lines: Array<string> = []

it.simulation(
  "a runner logs discarded requests that do not decode, once for each RPC",
  setUp(lines),
  (sim) =>
    Effect.gen(function*() {
      lines.length = 0
      const account = yield* sim.on("n1", ann)
      for (const cents of [1, 2]) {
        yield* sim.on("n1", account.Charge({ cents }, { discard: true }))
        yield* sim.on("n1", account.Post({ cents }, { discard: true }))
      }
      yield* sim.advance("1 second")
      const tags = lines.flatMap((line) => /could not decode the request (\w+)/.exec(line)?.[1] ?? [])
      assert.sameMembers(tags, ["Charge", "Post"])
    })
)

it.simulation(
  "a request that does not encode names the call, and blames no runner",
  setUp(),
  (sim) =>
    Effect.gen(function*() {
      const account = yield* sim.on("n1", ann)
      for (const discard of [false, true]) {
        const message = yield* sim.on("n1", messageOf(account.Attach({ file: Symbol() }, { discard })))
        assert.match(message, /^could not encode the request Attach of Account\/ann, so it was not sent: .+/)
      }
    })
)

it.simulation(
  "a reply that does not encode names the call, the node and the cause",
  setUp(),
  (sim) =>
    Effect.gen(function*() {
      const account = yield* sim.on("n1", ann)
      const message = yield* sim.on("n1", messageOf(account.Count()))
      assert.match(message, /^the node n0 could not encode the reply to Count of Account\/ann\..*integer/s)
    })
)

it.simulation("a full mailbox names the call and the limit", setUp(), (sim) =>
  Effect.gen(function*() {
    const account = yield* sim.on("n1", ann)
    yield* sim.on("n1", account.Wait(undefined, { discard: true }))
    const error = yield* sim.on("n1", Effect.flip(account.Wait()))
    assert.include(inspect(error), `${error.message}\n    at `)
    assert.strictEqual(error._tag, "MailboxFull")
    assert.match(error.message, /Wait of Account\/ann.*mailboxCapacity/)
  }))

it.simulation("the error of a durable entity names the call and its reason", setUp(), (sim) =>
  Effect.gen(function*() {
    const add = (step: number) =>
      Effect.flatMap(Counter.client, (counter) => counter("a").Add({ step })).pipe(DurableEntity.withKey("order-7"))
    yield* sim.on("n0", add(1))
    for (const node of ["n0", "n1"]) {
      const error = yield* sim.on(node, Effect.flip(add(2)))
      assert.strictEqual(DurableEntity.reasonOf(error)?._tag, "KeyReused")
      assert.match(error.message, /Add of Counter\/a.*idempotency key order-7/)
    }
  }))

it.simulation("an error quotes only the start of a long id", setUp(), (sim) =>
  Effect.gen(function*() {
    const id = "x".repeat(20_000)
    const account = (yield* sim.on("n1", Called.client))(id)
    const counter = (yield* sim.on("n1", Counter.client))(id)
    for (const call of [account.Charge({ cents: 1 }), account.Count(), counter.Add({ step: 1 })]) {
      const message = yield* sim.on("n1", messageOf(call))
      assert.match(message, /of (Account|Counter)\/x{90,100}…/)
      assert.isBelow(message.length, 1000)
    }
  }))
