/**
 * Membership, topics and replicated data for a cluster of TypeScript processes. This module exports the services that
 * most applications need. Other membership protocols are in
 * `@effect-gossip/core/membership`, and strategies for topics in `@effect-gossip/core/broadcast`.
 *
 * @since 0.1.0
 */
export * as Address from "./Address.ts"
export * as Gossip from "./Gossip.ts"
export * as GossipError from "./GossipError.ts"
export * as GossipMetrics from "./GossipMetrics.ts"
export * as Lease from "./lease/Lease.ts"
export * as Membership from "./membership/Membership.ts"
export * as Metadata from "./membership/Metadata.ts"
export * as Swim from "./membership/Swim.ts"
export * as MemoryTransport from "./MemoryTransport.ts"
export * as Presence from "./Presence.ts"
export * as ReplicatedCrdt from "./ReplicatedCrdt.ts"
export * as ReplicatedMap from "./ReplicatedMap.ts"
export * as Crdt from "./replication/Crdt.ts"
export * as ReplicaStore from "./replication/ReplicaStore.ts"
export * as Replication from "./replication/Replication.ts"
export * as Identity from "./security/Identity.ts"
export * as SealedTransport from "./security/SealedTransport.ts"
export * as Topic from "./Topic.ts"
export * as Transport from "./Transport.ts"
