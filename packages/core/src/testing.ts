/**
 * Exports state machines, messages and reconciliation for the testkit and the epidemics lab. Do not use this module in
 * an application, because any release can change it.
 *
 * @since 0.1.0
 */
export * as BroadcastMachine from "./broadcast/internal/broadcastMachine.ts"
export { hashId } from "./broadcast/internal/contentId.ts"
export { SignedRumors } from "./broadcast/internal/signedRumors.ts"
export { combine, type SpreadReport } from "./broadcast/internal/spreadReport.ts"
export { signUpdate } from "./membership/internal/identity/signedContent.ts"
export { type Defence, DisabledDefences } from "./node/internal/defences.ts"
export * from "./node/Protocol.ts"
export * from "./reconciliation/index.ts"
export { packBatch, packEntry, packRecord, type VersionedValue } from "./replication/internal/encoding.ts"
export { signRequest } from "./replication/internal/signedRequests.ts"
export { signBatch, signEntries } from "./replication/internal/signedWrites.ts"
export { replicaId } from "./replication/internal/versionVector.ts"
export { Proofs } from "./security/internal/proofs.ts"
export * from "./wire/admissionMessage.ts"
export * from "./wire/broadcastMessage.ts"
export * from "./wire/clusterBusMessage.ts"
export * from "./wire/frame.ts"
export * from "./wire/heartbeatMessage.ts"
export * from "./wire/leaseMessage.ts"
export * from "./wire/message.ts"
export * from "./wire/pathMessage.ts"
export * from "./wire/reconciliationMessage.ts"
export * from "./wire/replicationMessage.ts"
