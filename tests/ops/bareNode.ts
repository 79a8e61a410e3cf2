/** The program of `networks.ts`: only a node, and a database if the variables name one. */
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"

const url = process.env["DATABASE_URL"]
const Database = url === undefined ? Layer.empty : PgClient.layer({ url: Redacted.make(url) })

LeaseNode.layer().pipe(Layer.provide(Database), Layer.launch, NodeRuntime.runMain)
