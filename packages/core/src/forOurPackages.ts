/**
 * The internal helpers that the other packages of effect-gossip import as `@effect-gossip/core/internal`. Any release
 * can change them, so these packages require exactly the same version of `core`. Do not use this module in an
 * application.
 *
 * @since 0.1.0
 */
export { ActionObserver } from "./internal/actions.ts"
export { toUtf8 } from "./internal/bytes.ts"
export { describe } from "./internal/causes.ts"
export { warnOnceOfEffectChange } from "./internal/changedEffect.ts"
export { ReportDefect } from "./internal/defects.ts"
export { fail } from "./internal/errors.ts"
export { ClusterName, NodeId, Uint32, Uint48 } from "./internal/fields.ts"
export { entityVersion, type FormatVersion } from "./internal/formatVersion.ts"
export { fnv1a } from "./internal/hash.ts"
export { askInWaves, shuffled } from "./internal/hedgedRequests.ts"
export { KeyLocks } from "./internal/keyLocks.ts"
export { makeLogLimit } from "./internal/listeners.ts"
export { monotonicMillis } from "./internal/monotonicTime.ts"
export * as Names from "./internal/names.ts"
export * as OptionSchema from "./internal/optionSchema.ts"
export { layerPart, markAsUsed } from "./internal/parts.ts"
export { secretBytes } from "./internal/secretBytes.ts"
export * as StoredRecords from "./internal/storedRecords.ts"
export { KeepNewest, Subscriptions } from "./internal/subscription.ts"
export { makeTimeBudget } from "./internal/timeBudget.ts"
export { withinAtStop } from "./internal/timeLimits.ts"
export { DefaultTracer } from "./internal/traceContext.ts"
export * as Variables from "./internal/variables.ts"
export { makeWarn } from "./internal/warnings.ts"
export { LocalMachine } from "./node/localMachine.ts"
