/**
 * Lets the processes of a Node.js application talk to each other without Redis: messages, shared maps, rate limits,
 * locks and cron jobs. The interface has only promises, callbacks and `AbortSignal`.
 *
 * **Example** (Invalidating a cache in all processes)
 *
 * ```ts import.meta.vitest check
 * import { join } from "@effect-gossip/promises"
 *
 * const cache = new Map<string, string>()
 * // A crash can lose a message without a call of `onGap`, so no entry may stay for ever.
 * setInterval(() => cache.clear(), 5 * 60_000).unref()
 *
 * const node = await join({ cluster: "shop" })
 * const evictions = node.channel<string>("evictions")
 * evictions.subscribe((key) => cache.delete(key), { onGap: () => cache.clear() })
 * await evictions.publish("user:1")
 * await node.close()
 * ```
 *
 * @stability unstable
 * @since 0.1.0
 */

export * from "./GossipError.ts"
export type * from "./GossipNode.ts"
export * from "./Join.ts"
