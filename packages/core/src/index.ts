/**
 * Membership, topics and replicated data for a cluster of TypeScript processes.
 *
 * This index has all public modules except `GossipHttp` and `MemberRpc`, which load large parts of Effect. Import those
 * by their own path, such as `@effect-gossip/core/MemberRpc`.
 *
 * @since 0.1.0
 */
export * as Address from "./Address.ts"
export * as BroadcastOptions from "./BroadcastOptions.ts"
export * as Cipher from "./Cipher.ts"
export * as ClusterBus from "./ClusterBus.ts"
export * as Crdt from "./Crdt.ts"
export * as DirectMail from "./DirectMail.ts"
export * as Gossip from "./Gossip.ts"
export * as GossipError from "./GossipError.ts"
export * as GossipMetrics from "./GossipMetrics.ts"
export * as Heartbeat from "./Heartbeat.ts"
export * as Identity from "./Identity.ts"
export * as Lease from "./Lease.ts"
export * as LeaseStore from "./LeaseStore.ts"
export * as Membership from "./Membership.ts"
export * as MembershipProtocol from "./MembershipProtocol.ts"
export * as MemoryTransport from "./MemoryTransport.ts"
export * as Metadata from "./Metadata.ts"
export * as OptionSchema from "./OptionSchema.ts"
export * as PeerSelection from "./PeerSelection.ts"
export * as PhiDetector from "./PhiDetector.ts"
export * as Presence from "./Presence.ts"
export * as PushThenPull from "./PushThenPull.ts"
export * as Quorum from "./Quorum.ts"
export * as Readiness from "./Readiness.ts"
export * as ReplicaStore from "./ReplicaStore.ts"
export * as ReplicatedCrdt from "./ReplicatedCrdt.ts"
export * as ReplicatedMap from "./ReplicatedMap.ts"
export * as Replication from "./Replication.ts"
export * as RumorMongering from "./RumorMongering.ts"
export * as SealedTransport from "./SealedTransport.ts"
export * as Signatures from "./Signatures.ts"
export * as SqlLeaseStore from "./SqlLeaseStore.ts"
export * as Strategy from "./Strategy.ts"
export * as Swim from "./Swim.ts"
export * as Topic from "./Topic.ts"
export * as Transport from "./Transport.ts"
