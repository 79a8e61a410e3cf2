/** Entities under continuous calls. */
import { Lease } from "@effect-gossip/lease"
import { type Invariant, Simulation } from "@effect-gossip/testkit"
import { Context, Effect, Exit, Layer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../src/ClusterTest.ts"

const makeRecord = () => ({ starts: 0, withoutLease: 0, failures: new Array<string>(), longest: 0 })

class Record
  extends Context.Service<Record, ReturnType<typeof makeRecord>>()("@effect-gossip/cluster/test/support/rooms/Record")
{}

const Room = Entity.make("Room", [Rpc.make("Visit")])

const Rooms = Room.toLayer(Effect.gen(function*() {
  const record = yield* Record
  const lease = yield* Lease.Lease
  const { shardId } = yield* Entity.CurrentAddress
  record.starts++
  const check = Effect.sync(() => lease.holds(String(shardId)) || record.withoutLease++)
  return { Visit: () => Effect.andThen(check, Effect.sleep("20 millis")) }
})).pipe(Layer.provideMerge(Simulation.shared(Layer.sync(Record, makeRecord))))

export type Sim = Simulation.Simulation<ClusterTest.Services | Record>

export const cluster = (nodes: number) => ({
  nodes,
  hosts: { service: ({ running }: Simulation.Lookup) => running },
  gossip: { seeds: ["service"] },
  layer: ClusterTest.layer(Rooms, { shardingConfig: { shardsPerGroup: 30 } }),
  invariants: new Array<Invariant.Invariant<ClusterTest.Services | Record>>(ClusterTest.oneOwner)
})

export const visit = (index: number) => Effect.flatMap(Room.client, (room) => room(`room-${index}`).Visit())

export const visitAll = Effect.timeout(Effect.forEach([...Array(30).keys()], visit, { concurrency: 30 }), "1 second")

/** Calls 12 entities from each node until the effect ends. `longest` is the longest call, in milliseconds. */
export const underCalls = Effect.fnUntraced(function*<E, R>(sim: Sim, effect: Effect.Effect<unknown, E, R>) {
  yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
  const record = yield* sim.peek("n0", Record)
  const open = new Set<{ readonly since: number }>()
  /** Calls at a node count only until the node stops, crashes or pauses. */
  const affected = new Set<string>()
  const callers = new Set<string>()

  const call = Effect.fnUntraced(function*(node: string, index: number) {
    const entry = { since: sim.now() }
    open.add(entry)
    const exit = yield* Effect.ensuring(Effect.exit(visit(index)), Effect.sync(() => open.delete(entry)))
    if (affected.has(node)) return yield* Effect.never
    if (Exit.isFailure(exit)) record.failures.push(String(exit))
    record.longest = Math.max(record.longest, sim.now() - entry.since)
    yield* Effect.sleep("200 millis")
  })
  const startCallers = Effect.gen(function*() {
    for (const node of sim.running().filter((node) => !callers.has(node))) {
      callers.add(node)
      const loop = (index: number) => Effect.forkScoped(Effect.forever(call(node, index)))
      yield* Effect.ignore(sim.on(node, Effect.forEach(Array(12).keys(), loop)))
    }
  })
  yield* sim.observe((event) => {
    if (event._tag === "NodeStopped" || event._tag === "NodeCrashed" || event._tag === "NodePaused") {
      affected.add(event.node)
    }
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(startCallers, Effect.sleep("100 millis"))))
  yield* sim.advance("1 second")
  record.starts = 0
  yield* effect
  return { ...record, longest: Math.max(record.longest, ...Array.from(open, ({ since }) => sim.now() - since)) }
})
