/** The databases of a node, for layers that store data. `LeaseNode.layer` sets them. */
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { SqlClient } from "effect/sql/SqlClient"

export interface NodeDatabase {
  /** The client for the option `databaseUrl`, and the name of the cluster, which is part of each table name. */
  readonly sharedDatabase?: { readonly sql: SqlClient; readonly cluster: string } | undefined
  /** Opens the SQLite file with this name in the data folder. This function exists only with local discovery. */
  readonly openDatabase?:
    | ((name: string) => Effect.Effect<
      { readonly filename: string; readonly sql: SqlClient },
      GossipError<InvalidOption>,
      Scope.Scope
    >)
    | undefined
}

export const NodeDatabase: Context.Reference<NodeDatabase> = Context.Reference<NodeDatabase>(
  "@effect-gossip/lease/internal/nodeDatabase/NodeDatabase",
  { defaultValue: () => ({}) }
)
