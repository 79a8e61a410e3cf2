/**
 * Keeps persisted messages from failing where nobody notices: on a runner that lacks the layer of their type, and in a
 * cluster without a message storage.
 */
import { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Arr from "effect/Array"
import { Dynamic, Persisted } from "effect/cluster/ClusterSchema"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import type * as Message from "effect/cluster/Message"
import * as MessageStorage from "effect/cluster/MessageStorage"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Rpc from "effect/rpc/Rpc"
import { Hosted } from "./entityTypes.ts"

type Incoming = Message.Incoming<Rpc.Any>

/** `Dynamic` can remove the annotation from a single request. */
const isAlwaysPersisted = ({ annotations }: Rpc.Any): boolean =>
  Context.get(annotations, Persisted) && Context.get(annotations, Dynamic) === Context.get(Context.empty(), Dynamic)

/**
 * Refuses an entity that cannot get any call, such as that of a `ClusterCron`. An entity with other RPCs is still of
 * use. The error is a defect, because the type of `Entity.toLayer` has no errors.
 */
export const requireStorage = (
  storage: MessageStorage.MessageStorage["Service"],
  type: string,
  rpcs: ReadonlyArray<Rpc.Any>
): Effect.Effect<void> => {
  const needsStorage = rpcs.length > 0 && rpcs.every(isAlwaysPersisted)
  if (!needsStorage || storage !== MessageStorage.noop) return Effect.void
  const problem =
    `the entity ${type} has only persisted RPCs, but this cluster stores no messages. Set storage to sql, ` +
    "or use Lease.cron in the place of ClusterCron. In a simulation, set persistMessages"
  return Effect.die(new GossipError({ reason: new InvalidOption({ option: "storage", problem }) }))
}

/** Keeps a statement within the limits of databases on its parameters. */
const maxAddressesPerReset = 250

const idOf = ({ envelope }: Incoming): bigint => envelope._tag === "Request" ? envelope.requestId : envelope.id

/**
 * Hides the messages of a type whose layer this runner lacks, because Effect Cluster would fail them for good. They stay
 * in the storage until the layer is built, or their shard moves.
 */
export const layerStorage: Layer.Layer<MessageStorage.MessageStorage, never, MessageStorage.MessageStorage | Hosted> =
  Layer.effect(
    MessageStorage.MessageStorage,
    Effect.gen(function*() {
      const storage = yield* MessageStorage.MessageStorage
      // Effect Cluster recognizes this storage by its identity.
      if (storage === MessageStorage.noop) return storage
      const hosted = yield* Hosted
      /** By type and id. A read claims its messages, so the storage returns them again only after a reset. */
      const hidden = new Map<string, Map<string, EntityAddress>>()

      const hide = (address: EntityAddress): void => {
        const { entityId, entityType } = address
        hosted.reportMissing(entityType)
        const addresses = hidden.get(entityType) ?? new Map<string, EntityAddress>()
        hidden.set(entityType, addresses.set(entityId, address))
      }

      const resetHostedTypes = Effect.gen(function*() {
        for (const [type, addresses] of hidden) {
          if (!hosted.has(type)) continue
          for (const chunk of Arr.chunksOf(addresses.values(), maxAddressesPerReset)) {
            yield* storage.resetAddresses(chunk)
          }
          hidden.delete(type)
        }
      })

      // Fill the batch up after hiding messages. Effect Cluster would take a short batch for the last one, and would
      // leave the further messages until its next poll.
      const unprocessedMessages: typeof storage.unprocessedMessages = Effect.fnUntraced(function*(shards, options) {
        yield* resetHostedTypes
        const limit = options?.limit
        const batch: Array<Incoming> = []
        /** A storage of the application may return a message again. */
        const seen = new Set<bigint>()
        while (true) {
          const room = limit === undefined ? undefined : limit - batch.length
          const messages = yield* storage.unprocessedMessages(shards, { ...options, limit: room })
          const unseen = messages.filter((message) => !seen.has(idOf(message)))
          for (const message of unseen) {
            const { address } = message.envelope
            seen.add(idOf(message))
            // A type stays hidden until its reset, so that no message overtakes an earlier one.
            if (hosted.has(address.entityType) && !hidden.has(address.entityType)) batch.push(message)
            else hide(address)
          }
          const mayHaveMore = unseen.length > 0 && messages.length === room
          if (!mayHaveMore || batch.length === limit) return batch
        }
      })

      return MessageStorage.MessageStorage.of({ ...storage, unprocessedMessages })
    })
  )
