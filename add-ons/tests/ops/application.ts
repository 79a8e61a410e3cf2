/** The program of `pnpm add-ons test:ops`: a node under load, which also has entities and a lease store. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import { SqlLeaseStore } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { Effect, Layer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { keepCalling, Load } from "../../../tests/ops/load.ts"

const Room = Entity.make("Room", [Rpc.make("Visit")])

const Visits = Layer.effectDiscard(Effect.gen(function*() {
  const roomOf = yield* Room.client
  yield* keepCalling((n) => roomOf(`room-${n}`).Visit())
}))

/** The machines of the test share their files, so a SQLite file can be their lease store. */
const layerStore = (filename: string) =>
  SqlLeaseStore.layer.pipe(
    // a process that is frozen during a write would block the store, so keep the writes short
    Layer.provide(Layer.effectDiscard(SqlClient.SqlClient.use((sql) => sql`PRAGMA synchronous = OFF`))),
    Layer.provide(SqliteClient.layer({ filename }))
  )

const leaseFile = process.env["LEASE_FILE"]

Visits.pipe(
  Layer.provide([Load, Room.toLayer({ Visit: () => Effect.void })]),
  Layer.provide(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 30 } })),
  Gossip.provideNode(LeaseNode.layer()),
  Layer.provide(leaseFile === undefined ? Layer.empty : layerStore(leaseFile)),
  Layer.launch,
  NodeRuntime.runMain
)
