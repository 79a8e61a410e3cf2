import type { Strategy } from "../../Strategy.ts"
import type { Environment } from "../environment.ts"
import type { LazyPush } from "../pull/lazyPush.ts"
import type { HeldRumor } from "../rumorStore.ts"
import { ActiveStrategy } from "./activeStrategy.ts"

/**
 * Chooses the strategy with which this node spreads a rumor. The node's own rumors use the topic's strategy, or else
 * the node's. A rumor from another node is relayed with the same kind of strategy that its origin used.
 */
export class ActiveStrategies {
  readonly #environment: Environment
  readonly #lazyPush: LazyPush
  readonly #active = new Map<Strategy, ActiveStrategy>()

  constructor(environment: Environment, lazyPush: LazyPush) {
    this.#environment = environment
    this.#lazyPush = lazyPush
  }

  /** The active strategies, in the order in which they became active. */
  all(): Iterable<ActiveStrategy> {
    return this.#active.values()
  }

  /** Returns the strategy for rumors that this node publishes in a topic. */
  ofTopic(topic: string): ActiveStrategy {
    const { strategy, topics } = this.#environment.options
    return this.activate(topics?.get(topic) ?? strategy)
  }

  /**
   * Returns the strategy for a rumor from another node. Returns `undefined` if this node does not know a strategy of
   * this kind.
   */
  find(topic: string, kind: number): Strategy | undefined {
    const { strategies, strategy, topics } = this.#environment.options
    const own = topics?.get(topic)
    if (own?.kind === kind) return own
    if (strategy.kind === kind) return strategy
    return strategies?.find((other) => other.kind === kind)
  }

  /** Like `find`, but also activates the strategy. */
  ofRumor(topic: string, kind: number): ActiveStrategy | undefined {
    const strategy = this.find(topic, kind)
    return strategy === undefined ? undefined : this.activate(strategy)
  }

  activate(strategy: Strategy): ActiveStrategy {
    return this.#active.getOrInsertComputed(
      strategy,
      () => new ActiveStrategy(strategy, this.#environment, this.#lazyPush)
    )
  }

  /**
   * Activates the strategies of the node and of its topics. Stops every other strategy, unless a stored rumor still
   * uses it.
   */
  refresh(held: Iterable<HeldRumor>): void {
    const { strategy, topics = new Map<string, Strategy>() } = this.#environment.options
    const used = new Set([strategy, ...topics.values()])
    for (const strategy of used) this.activate(strategy)
    if (this.#active.size === used.size) return
    const unused = new Set([...this.#active.keys()].filter((active) => !used.has(active)))
    for (const { strategy } of held) {
      if (strategy !== undefined) unused.delete(strategy)
      // Stop as early as possible, because the store can hold many rumors.
      if (unused.size === 0) return
    }
    for (const [strategy, active] of this.#active) {
      if (!unused.has(strategy)) continue
      active.end()
      this.#active.delete(strategy)
    }
  }
}
