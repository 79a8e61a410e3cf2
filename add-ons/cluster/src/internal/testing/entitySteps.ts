/** Shows the calls and moves of entities in the timeline of a simulation. Only `ClusterTest` uses this layer. */
import { ActionObserver, type CustomAction } from "@effect-gossip/core/AddOn"
import { Membership } from "@effect-gossip/core/Membership"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { CurrentAddress } from "effect/cluster/Entity"
import { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Stream from "effect/Stream"
import { isInternal, isReceiver } from "../messages/protocol.ts"

/** The node that has last started each entity. */
class Hosts
  extends Context.Service<Hosts, Map<string, string>>()("@effect-gossip/cluster/internal/testing/entitySteps/Hosts")
{
  static readonly layer = Simulation.shared(Layer.sync(Hosts, () => new Map()))
}

type Method = (payload: unknown, options: unknown) => Effect.Effect<unknown> | Stream.Stream<unknown>

/** Reports each call of a client, as in `calls Join() at Room/lobby`. The library's internal calls are left out. */
const observeCalls = <Client extends object>(observer: ActionObserver, entity: string, client: Client): Client =>
  new Proxy(client, {
    get: (_, tag) => {
      const method = Reflect.get(client, tag) as Method | undefined
      if (method === undefined || typeof tag !== "string" || isInternal(tag)) return method
      return (payload: unknown, options: unknown) => {
        const action = (verb: string): CustomAction => ({
          kind: "Call",
          describe: (preview) => `${verb} ${tag}(${payload === undefined ? "" : preview(payload)}) at ${entity}`,
          result: (value) => value
        })
        const call = method(payload, options)
        return Effect.isEffect(call)
          ? observer.perform(action("calls"), call)
          : Stream.onStart(call, Effect.sync(() => observer.report(action("opens"))))
      }
    }
  })

export const layer = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const observer = yield* ActionObserver
    if (observer === undefined) return sharding
    const hosts = yield* Hosts
    const { id: self } = yield* (yield* Membership).self
    const report = (text: string) => Effect.sync(() => observer.report({ kind: "Move", describe: () => text }))

    const reportStartAndStop = Effect.gen(function*() {
      const { entityId, entityType } = yield* CurrentAddress
      // Leave out the internal entities that only serve to run timers.
      if (isReceiver(entityType)) return
      const entity = `${entityType}/${entityId}`
      const former = hosts.get(entity)
      hosts.set(entity, self)
      const hasMoved = former !== undefined && former !== self
      yield* report(hasMoved ? `takes over ${entity} from ${former}` : `starts ${entity}`)
      yield* Effect.addFinalizer(() => report(`stops ${entity}`))
    })

    return Sharding.of({
      ...sharding,
      registerEntity: (entity, build, options) =>
        // The cast is safe, because Effect's entity manager provides the address and the scope.
        // @effect-diagnostics-next-line unsafeEffectTypeAssertion:off
        sharding.registerEntity(entity, Effect.andThen(reportStartAndStop, build) as typeof build, options),
      makeClient: (entity) =>
        Effect.map(
          sharding.makeClient(entity),
          (clientOf) => (id) => observeCalls(observer, `${entity.type}/${id}`, clientOf(id))
        )
    })
  })
).pipe(Layer.provide(Hosts.layer))
