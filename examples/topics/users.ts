/**
 * Names of users, kept in a database and cached at each node. When one node changes a name, all nodes remove it from
 * their caches.
 */
import type { GossipError } from "@effect-gossip/core/GossipError"
import { Membership } from "@effect-gossip/core/Membership"
import * as Topic from "@effect-gossip/core/Topic"
import * as Cache from "effect/Cache"
import * as Console from "effect/Console"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"

/** Tells all nodes that a user has changed. */
export class UserChanged extends Topic.Service<UserChanged>()("examples/UserChanged", {
  payload: Schema.Struct({ id: Schema.String })
}) {}

/** A database that all nodes share. */
export class Database extends Context.Service<Database, Map<string, string>>()("examples/topics/Database") {}

export class Users extends Context.Service<Users, {
  readonly get: (id: string) => Effect.Effect<string>
  readonly rename: (id: string, name: string) => Effect.Effect<void, GossipError>
}>()("examples/topics/Users") {}

export const layer = Layer.effect(
  Users,
  Effect.gen(function*() {
    const database = yield* Database
    const userChanged = yield* UserChanged
    const node = (yield* (yield* Membership).self).id
    const cache = yield* Cache.make({
      lookup: (id: string) =>
        Effect.as(Console.log(`  ${node} reads user ${id} from the database`), database.get(id) ?? "unknown"),
      capacity: 1000,
      // entries expire, because a node can miss a message during a long partition
      timeToLive: "1 minute"
    })

    // a node also receives its own messages
    yield* userChanged.messages.pipe(
      Stream.runForEach(({ origin, payload: { id } }) =>
        Effect.andThen(Cache.invalidate(cache, id), Console.log(`  ${node} drops user ${id}, which ${origin} changed`))
      ),
      Effect.forkScoped({ startImmediately: true })
    )

    return Users.of({
      get: (id) => Cache.get(cache, id),
      rename: Effect.fn("Users.rename")(function*(id, name) {
        // the database changes first, so that no node reads the old name after the message
        database.set(id, name)
        yield* userChanged.publish({ id })
      })
    })
  })
).pipe(Layer.provide(UserChanged.layer))
