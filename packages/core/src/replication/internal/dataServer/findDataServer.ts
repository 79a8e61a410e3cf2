/** Lets other packages reach the data server of a collection. The built typings of `Replication` hide its manager. */
import * as Effect from "effect/Effect"
import { Replication } from "../../Replication.ts"
import type { DataServer } from "./dataServer.ts"

export const listDataServers = (): Effect.Effect<ReadonlyArray<DataServer>, never, Replication> =>
  Replication.use(({ manager }) => Effect.succeed([...manager.dataServers.values()]))

export const findDataServer = (name: string): Effect.Effect<DataServer | undefined, never, Replication> =>
  Replication.use(({ manager }) => Effect.succeed(manager.dataServers.get(name)))
