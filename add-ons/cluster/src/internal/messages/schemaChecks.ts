/**
 * Refuses an entity whose calls cannot be encoded safely, for example because a reply has an ambiguous union.
 *
 * The check runs when the layer or the client of the entity is built. It cannot wait for the first encoding, because a
 * reply is encoded only after its handler has run, and not at all if the caller is in the same process.
 */
import { checkRpcSchemas } from "@effect-gossip/core/MemberRpc"
import type * as Entity from "effect/cluster/Entity"
import type { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"

/** The entities that have passed the check. An application may ask for a client before each call. */
const accepted = new WeakSet<object>()

const check = Effect.fnUntraced(
  function*<Type extends string, Rpcs extends Rpc.Any>(entity: Entity.Entity<Type, Rpcs>) {
    for (const [tag, rpc] of entity.protocol.requests) yield* checkRpcSchemas(`${entity.type}.${tag}`, rpc)
    accepted.add(entity)
  }
)

export const withSchemaChecks = (sharding: Sharding["Service"]): Sharding["Service"] => ({
  ...sharding,
  registerEntity: (entity, build, options) =>
    Effect.andThen(check(entity), sharding.registerEntity(entity, build, options)),
  makeClient: (entity) => {
    const client = sharding.makeClient(entity)
    return accepted.has(entity) ? client : Effect.andThen(check(entity), client)
  }
})
