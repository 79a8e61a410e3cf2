/** The operations with Effect, on a node of its own. */
import { Crdt, Gossip, Membership, Presence, ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { GossipPersistence, GossipRateLimiter } from "@effect-gossip/services"
import { Array, Effect, Layer, Option, Queue, Schema } from "effect"
import { Persistence, RateLimiter } from "effect/persistence"
import { Rpc, RpcGroup } from "effect/rpc"
import * as Inputs from "./inputs.ts"
import { hotKey, hotKeys, keyAt, type Operations, repeatEffect as repeat, type Scale } from "./inputs.ts"

export const Route = Schema.Struct({
  host: Schema.NonEmptyString,
  plan: Schema.Literals(["free", "pro"]),
  limits: Schema.Struct({ perSecond: Schema.Int, burst: Schema.Int }),
  upstreams: Schema.Array(Schema.Struct({ url: Schema.String, weight: Schema.Int }))
})

class RouteClass extends Schema.Class<RouteClass>("RouteClass")(Route.fields) {}

const Names = Crdt.ORSet(Schema.String)
const Tally = Crdt.ORMap({ key: Schema.String, value: Crdt.PNCounter })

class Values extends ReplicatedMap.Service<Values>()("Values", { key: Schema.String, value: Route }) {}
class Entries extends ReplicatedMap.Service<Entries>()("Entries", { key: Schema.String, value: Route }) {}
class Texts extends ReplicatedMap.Service<Texts>()("Texts", { key: Schema.String, value: Schema.String }) {}
class Classes extends ReplicatedMap.Service<Classes>()("Classes", { key: Schema.String, value: RouteClass }) {}
class ByStruct extends ReplicatedMap.Service<ByStruct>()("ByStruct", {
  key: Schema.Struct({ region: Schema.String, id: Schema.String }),
  value: Route
}) {}
class Counter extends ReplicatedCrdt.Service<Counter>()("Counter", { crdt: Crdt.PNCounter }) {}
class Blocked extends ReplicatedCrdt.Service<Blocked>()("Blocked", { crdt: Names, maxValueSize: 500_000 }) {}
class Votes extends ReplicatedCrdt.Service<Votes>()("Votes", { crdt: Tally }) {}
class Online extends Presence.Service<Online>()("Online", {
  key: Schema.String,
  value: Schema.Struct({ device: Schema.String })
}) {}
class Events extends Topic.Service<Events>()("Events", { payload: Route }) {}
class Calls extends RpcGroup.make(Rpc.make("Echo", { payload: Route, success: Route })) {}

const App = Layer.mergeAll(
  Values.layer,
  Entries.layer,
  Texts.layer,
  Classes.layer,
  ByStruct.layer,
  Counter.layer,
  Blocked.layer,
  Votes.layer,
  Online.layer,
  Events.layer,
  Lease.layer(),
  GossipPersistence.layer,
  Layer.provide(RateLimiter.layer, GossipRateLimiter.layerStore),
  Layer.provide(MemberRpc.layerServer(Calls), Calls.toLayer({ Echo: Effect.succeed }))
)

const maps = Effect.fnUntraced(function*(scale: Scale) {
  const route = Inputs.routeAt(scale)
  const values = yield* Values
  const entries = yield* Entries
  const texts = yield* Texts
  const classes = yield* Classes
  const byStruct = yield* ByStruct
  const structKey = (index: number) => ({ region: "eu", id: hotKey(index) })
  const batch = Array.makeBy(Inputs.batchAt(scale), (index) => [`batch-${index}`, Inputs.smallRoute] as const)
  const batchKeys = batch.map(([key]) => key)
  yield* values.setAll(hotKeys.map((key) => [key, route]))
  yield* values.set("large", Inputs.largeRoute)
  yield* classes.setAll(hotKeys.map((key) => [key, new RouteClass(route)]))
  yield* byStruct.setAll(hotKeys.map((_, index) => [structKey(index), route]))
  yield* entries.setAll(Array.makeBy(Inputs.entriesAt(scale), (index) => [keyAt(index), Inputs.smallRoute]))
  const raiseLimit = Option.map((old: Inputs.Route) => ({
    ...old,
    limits: { ...old.limits, burst: old.limits.burst + 1 }
  }))
  return {
    get: repeat((index) => values.get(hotKey(index))),
    "get of 10 kB with 200 objects": repeat(() => values.get("large")),
    "get with a schema of the application": repeat((index) => classes.get(hotKey(index))),
    "get with a struct as the key": repeat((index) => byStruct.get(structKey(index))),
    getEntry: repeat((index) => values.getEntry(hotKey(index))),
    has: repeat((index) => values.has(hotKey(index))),
    set: repeat((index) => values.set(hotKey(index), route)),
    "set with a time to live": repeat((index) => values.set(hotKey(index), route, { timeToLive: "1 hour" })),
    "set of a text of 10 kB": repeat((index) => texts.set(hotKey(index), Inputs.longText)),
    update: repeat((index) => values.update(hotKey(index), raiseLimit)),
    "set and delete": repeat(() => Effect.andThen(values.set("short", route), values.delete("short"))),
    setAll: repeat(() => values.setAll(batch)),
    "setAll and deleteAll": repeat(() => Effect.andThen(values.setAll(batch), values.deleteAll(batchKeys))),
    size: repeat(() => entries.size),
    keys: repeat(() => entries.keys),
    entries: repeat(() => entries.entries),
    entriesWithPrefix: repeat((index) => entries.entriesWithPrefix(Inputs.prefixAt(index % 100)))
  } satisfies Operations
})

const crdts = Effect.fnUntraced(function*(scale: Scale) {
  const counter = yield* Counter
  const blocked = yield* Blocked
  const votes = yield* Votes
  const add = (name: string) => blocked.update((state, writer) => Names.add(state, writer, name))
  const remove = (name: string) => blocked.update((state) => Names.remove(state, name))
  const vote = (name: string) =>
    votes.update((state, writer) => Tally.update(state, name, (count) => Crdt.PNCounter.increment(count, writer)))
  for (let index = 0; index < Inputs.elementsAt(scale); index++) yield* add(keyAt(index))
  for (let index = 0; index < Inputs.countersAt(scale); index++) yield* vote(keyAt(index))
  return {
    "add to a counter": repeat(() => counter.update((state, writer) => Crdt.PNCounter.increment(state, writer, 1))),
    "value of a counter": repeat(() => counter.value),
    "add to a set and remove": repeat(() => Effect.andThen(add("short"), remove("short"))),
    "value of a set": repeat(() => blocked.value),
    "add to a counter in a map": repeat((index) => vote(hotKey(index)))
  } satisfies Operations
})

const presence = Effect.fnUntraced(function*(scale: Scale) {
  const online = yield* Online
  yield* online.setAll(Array.makeBy(Inputs.entriesAt(scale), (index) => [keyAt(index), { device: "phone" }]))
  let writes = 0
  return {
    "set in presence": repeat((index) => online.set(hotKey(index), { device: `phone ${writes++}` })),
    "get in presence": repeat((index) => online.get(hotKey(index))),
    "entries of presence": repeat(() => online.entries)
  } satisfies Operations
})

const messages = Effect.fnUntraced(function*(scale: Scale) {
  const route = Inputs.routeAt(scale)
  const events = yield* Events
  const membership = yield* Membership.Membership
  const received = yield* Queue.unbounded<unknown>()
  const heard = events.channel("heard")
  yield* heard.listen(({ payload }) => Queue.offer(received, payload))
  const [self] = yield* membership.members
  const client = (yield* MemberRpc.client(Calls)).to(self!.id)
  return {
    publish: repeat(() => events.publish(route)),
    "publish and receive": repeat(() => Effect.andThen(heard.publish(route), Queue.take(received))),
    "listen and stop": repeat((index) => Effect.scoped(events.channel(hotKey(index)).listen(() => Effect.void))),
    members: repeat(() => membership.members),
    "call a member": repeat(() => client.Echo(route))
  } satisfies Operations
})

const services = Effect.fnUntraced(function*(scale: Scale) {
  const route = Inputs.routeAt(scale)
  const limiter = yield* RateLimiter.RateLimiter
  const lease = yield* Lease.Lease
  const backing = yield* Persistence.BackingPersistence
  const store = yield* backing.make("full")
  const emptyStore = yield* backing.make("empty")
  for (let index = 0; index < Inputs.storedAt(scale); index++) yield* store.set(`other-${index}`, { index }, undefined)
  for (const key of hotKeys) yield* store.set(key, route, undefined)
  const lock = repeat(() => lease.withLease("lock", Effect.void))
  return {
    "rate limit": repeat((index) =>
      limiter.consume({ key: keyAt(index % Inputs.entriesAt(scale)), limit: 1_000_000, window: "1 minute" })
    ),
    lock,
    "lock with fsync at Redis": lock,
    "get of a persisted value": repeat((index) => store.get(hotKey(index))),
    "set of a persisted value": repeat((index) => store.set(hotKey(index), route, undefined)),
    "clear of an empty store": repeat(() => emptyStore.clear)
  } satisfies Operations
})

export const withEffect = Effect.fnUntraced(function*(scale: Scale, cluster: string) {
  const context = yield* Layer.build(App.pipe(Gossip.provideNode(LeaseNode.layer({ cluster }))))
  const parts = Effect.all([maps(scale), crdts(scale), presence(scale), messages(scale), services(scale)])
  return Object.assign({}, ...yield* Effect.provideContext(parts, context)) as Operations
})
