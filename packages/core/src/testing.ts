/**
 * Exports state machines, messages and reconciliation for the testkit and the epidemics lab. Do not use this module in
 * an application, because any release can change it.
 *
 * @since 0.1.0
 */
export * from "./internal/base/fields.ts"
export * from "./internal/base/frame.ts"
export * from "./internal/base/protocol.ts"
export * as BroadcastMachine from "./internal/broadcast/broadcastMachine.ts"
export { hashId } from "./internal/broadcast/contentId.ts"
export * from "./internal/broadcast/messages.ts"
export { SignedRumors } from "./internal/broadcast/signedRumors.ts"
export { combine, type SpreadReport } from "./internal/broadcast/spreadReport.ts"
export * from "./internal/lease/messages.ts"
export { MemberList } from "./internal/link/memberList.ts"
export * from "./internal/link/messages.ts"
export { ResponseLimits } from "./internal/link/responseLimits.ts"
export { Admission } from "./internal/membership/admission.ts"
export * from "./internal/membership/admissionMessages.ts"
export * from "./internal/membership/bus/messages.ts"
export { signUpdate } from "./internal/membership/identity/signedContent.ts"
export { MemberTable } from "./internal/membership/memberTable.ts"
export * from "./internal/membership/messages.ts"
export * from "./internal/membership/phi/messages.ts"
export * from "./internal/membership/swim/messages.ts"
export * from "./internal/reconciliation/index.ts"
export * from "./internal/reconciliation/messages.ts"
export { packBatch, packEntry, packRecord, type VersionedValue } from "./internal/replication/encoding.ts"
export * from "./internal/replication/messages.ts"
export { signBatch, signEntries } from "./internal/replication/signedWrites.ts"
export { replicaId } from "./internal/replication/versionVector.ts"
export { Proofs } from "./internal/security/proofs.ts"
export {
  decode,
  decodeMessage,
  decodeMessages,
  decodeRequest,
  decodeSingle,
  encode,
  encodeMessage,
  Message,
  type Tag,
  tags
} from "./internal/services/allMessages.ts"
export { Broadcast } from "./internal/services/broadcast.ts"
