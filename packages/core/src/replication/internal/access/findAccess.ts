/** Lets other packages reach the access to a collection. The built typings of `Replication` hide its manager. */
import * as Effect from "effect/Effect"
import { Replication } from "../../Replication.ts"
import type { Access } from "./access.ts"

export const listAccesses = (): Effect.Effect<ReadonlyArray<Access>, never, Replication> =>
  Replication.use(({ manager }) => Effect.succeed([...manager.access.values()]))

export const findAccess = (name: string): Effect.Effect<Access | undefined, never, Replication> =>
  Replication.use(({ manager }) => Effect.succeed(manager.access.get(name)))
