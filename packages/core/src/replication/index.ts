/**
 * Replicated data: replication options, stores and conflict-free replicated data types.
 *
 * @since 0.1.0
 */
export * as Crdt from "./Crdt.ts"
export { GCounter, LWWRegister, MVRegister, ORMap, ORSet, PNCounter } from "./Crdt.ts"
export * as Replica from "./Replica.ts"
export * as ReplicaStore from "./ReplicaStore.ts"
export * as Replication from "./Replication.ts"
