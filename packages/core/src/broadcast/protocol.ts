/**
 * Exports the parts of the broadcast protocol from which the folder `topic` builds the protocol of a node. `topic` adds
 * order and reliability on top of the broadcast, and `upperLayer.ts` defines the interface between the two.
 */
export type { Options } from "./internal/environment.ts"
export { BroadcastMachine, routing, type SavedState } from "./internal/machine.ts"
export { Message, TopicName } from "./internal/messages.ts"
export { maxBulkMessageSize } from "./internal/messageSizes.ts"
export type { Limits } from "./internal/rumorStore.ts"
