/**
 * The unpublished parts that the command line tool imports as `@effect-gossip/dashboard/internal`. Any release can change
 * them. Do not use this module in an application.
 *
 * @since 0.1.0
 */
export * as AddOns from "./internal/addOnSections.ts"
export { showMetadata } from "./internal/metadataText.ts"
export { shorten } from "./internal/shorten.ts"
