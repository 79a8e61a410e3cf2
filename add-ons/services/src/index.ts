/**
 * Effect's services for a whole cluster.
 *
 * @since 0.1.0
 */
export * as GossipPersistedCache from "./GossipPersistedCache.ts"
export * as GossipPersistence from "./GossipPersistence.ts"
export * as GossipRateLimiter from "./GossipRateLimiter.ts"
export * as GossipReactivity from "./GossipReactivity.ts"
