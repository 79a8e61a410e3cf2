/** A program with only a node, and the database that `DATABASE_URL` names. */
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"

const Database = PgClient.layer({ url: Redacted.make(process.env["DATABASE_URL"]!) })

LeaseNode.layer().pipe(Layer.provide(Database), Layer.launch, NodeRuntime.runMain)
