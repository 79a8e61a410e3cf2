/**
 * The internal parts that the testkit needs to start nodes, to read traffic and to record operations. Do not use this module in an
 * application, because any release can change it.
 *
 * @since 0.1.0
 */
export { encodeMessage, inspect, inspectMessages, Message, type Tag, tags } from "./allMessages.ts"
export { rumorIdSize } from "./broadcast/internal/messages.ts"
export { type Action, ActionObserver, type CustomAction } from "./internal/actions.ts"
export { asApplication } from "./internal/application.ts"
export { ReportDefect } from "./internal/defects.ts"
export { magic } from "./internal/formatVersion.ts"
export { findUnknown } from "./internal/optionSchema.ts"
export { advanceOneStep, TestkitAdvancesClock } from "./internal/timeLimits.ts"
export { NodeObserver, type ObservedNode } from "./lifecycle/internal/layers.ts"
export { headerSize } from "./node/internal/frame.ts"
export { recordHeader, RecordReader, RecordType } from "./node/internal/link/connections/records.ts"
export { syncConditionPrefix } from "./replication/firstSync/syncGate.ts"
