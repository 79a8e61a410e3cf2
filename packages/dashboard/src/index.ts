/**
 * A read-only page that shows a cluster.
 *
 * @since 0.1.0
 */
export * as Dashboard from "./Dashboard.ts"
