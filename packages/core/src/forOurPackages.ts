/**
 * The internal helpers that the other packages of the library import as `@effect-gossip/core/internal`. Any release
 * can change them, so these packages require exactly the same version of `core`. Do not use this module in an
 * application.
 *
 * @since 0.1.0
 */
export { NodeId } from "./internal/fields.ts"
export * as Names from "./internal/names.ts"
export * as OptionSchema from "./internal/optionSchema.ts"
export { layerPart, markAsUsed } from "./internal/parts.ts"
export { DefaultTracer } from "./internal/traceContext.ts"
export * as Variables from "./internal/variables.ts"
export { makeWarn } from "./internal/warnings.ts"
export { LocalMachine } from "./node/localMachine.ts"
