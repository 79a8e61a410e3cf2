/**
 * The status of this node: its settings, members, data and current problems.
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Event, StatusDocument } from "./StatusDocument.ts"

/**
 * The part of the document that one layer knows. The document joins the lists and the records of all parts.
 *
 * @category models
 * @since 0.1.0
 */
export type Part = Partial<Omit<StatusDocument, "name" | "cluster" | "address" | "startedAt" | "writtenAt" | "events">>

/**
 * Collects the status document of a node. `Gossip.layer` provides this service.
 *
 * @category services
 * @since 0.1.0
 */
export class Status extends Context.Service<Status, {
  /** Returns the current document. This sends no messages. */
  readonly get: Effect.Effect<StatusDocument>

  /** Adds a part to the document until the scope closes. `read` runs for each document, and must not wait. */
  readonly add: (read: Effect.Effect<Part>) => Effect.Effect<void, never, Scope.Scope>

  /** Adds an event at the current time. The document keeps the latest 256. */
  readonly record: (event: Omit<Event, "at">) => Effect.Effect<void>
}>()("@effect-gossip/core/Status") {}

const maxEvents = 256

/**
 * Creates the service for a node.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make = (node: Pick<StatusDocument, "name" | "cluster" | "address">): Effect.Effect<Status["Service"]> =>
  Effect.clockWith((clock) =>
    Effect.sync(() => {
      const startedAt = clock.currentTimeMillisUnsafe()
      const parts = new Set<{ readonly read: Effect.Effect<Part> }>()
      const events: Array<Event> = []

      const join = (all: ReadonlyArray<Part>): StatusDocument => ({
        ...node,
        startedAt,
        writtenAt: clock.currentTimeMillisUnsafe(),
        settings: Object.assign({}, ...all.map((part) => part.settings)),
        notReady: all.flatMap((part) => part.notReady ?? []),
        problems: all.flatMap((part) => part.problems ?? []),
        members: all.flatMap((part) => part.members ?? []),
        connections: all.flatMap((part) => part.connections ?? []),
        topics: all.flatMap((part) => part.topics ?? []),
        collections: all.flatMap((part) => part.collections ?? []),
        leases: all.flatMap((part) => part.leases ?? []),
        shards: all.flatMap((part) => part.shards ?? []),
        stalls: all.flatMap((part) => part.stalls ?? []),
        events: [...events],
        propagation: all.flatMap((part) => part.propagation ?? []),
        sections: Object.assign({}, ...all.map((part) => part.sections))
      })

      return Status.of({
        get: Effect.suspend(() => Effect.map(Effect.forEach([...parts], ({ read }) => read), join)),
        add: (read) =>
          Effect.asVoid(Effect.acquireRelease(
            Effect.sync(() => {
              const part = { read }
              parts.add(part)
              return part
            }),
            (part) => Effect.sync(() => parts.delete(part))
          )),
        record: (event) =>
          Effect.sync(() => {
            if (events.push({ at: clock.currentTimeMillisUnsafe(), ...event }) > maxEvents) events.shift()
          })
      })
    })
  )
