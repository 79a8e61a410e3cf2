/**
 * Push-then-pull (Mercier, Hayez and Matos 2017, "Optimal epidemic dissemination", arXiv 1709.00198). Nodes push a
 * rumor while few of them have it, and pull it afterwards. So nearly every node gets each payload only once.
 *
 * **When to use**
 *
 * Use it if no node should send many copies of a rumor. It needs O(log n) rounds, so it is slower than the default,
 * `DirectMailWithRepair`.
 *
 * **Details**
 *
 * - **Push**: in each round, each node that has the rumor pushes it to one random peer, until about n / ln n nodes have
 *   it.
 * - **Pull**: after that, the nodes that lack the rumor request it.
 *
 * @since 0.1.0
 */

import * as Effect from "effect/Effect"
import type * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import type { GossipError, InvalidOption } from "../internal/errors/gossipError.ts"
import { decode, duration, integer, literals } from "../internal/options/optionSchema.ts"
import { layerPart } from "../internal/options/unusedParts.ts"
import { makeStrategy } from "./internal/strategies/pushThenPull.ts"
import { Strategy } from "./Strategy.ts"

/**
 * The options of push-then-pull. All nodes of a cluster should have the same options.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /**
   * Number of additional peers to which each node announces a rumor, 0 to 100. Default: 2. The total is
   * `ceil(ln n) + extraAnnouncements` peers. With a higher value, fewer nodes miss a rumor when datagrams are lost.
   */
  extraAnnouncements: integer(2, { minimum: 0, maximum: 100 }),
  /**
   * - `announced` (default): a node only requests rumors that a peer has announced. If there are no rumors, nodes send
   *   nothing.
   * - `always`: each node asks one peer for rumors in each round, as in the paper.
   */
  pull: literals(["announced", "always"], "announced"),
  /** Time between rounds, 10 ms to 1 h. Default: 200 ms. */
  roundInterval: duration("200 millis", { minimum: "10 millis", maximum: "1 hour" })
})

/**
 * @category options
 * @since 0.1.0
 */
export interface Options extends Schema.Codec.Encoded<typeof Options> {}

/**
 * Makes the strategy. Fails with `InvalidOption`.
 *
 * @category constructors
 * @stability unstable
 * @since 0.1.0
 */
export const make = (options: Options = {}): Effect.Effect<Strategy, GossipError<InvalidOption>> =>
  Effect.map(decode(Options, options), makeStrategy)

/**
 * Makes a node or a topic use push-then-pull. Fails with `InvalidOption`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = (options: Options = {}): Layer.Layer<Strategy, GossipError<InvalidOption>> =>
  layerPart(Strategy, "PushThenPull", make(options))
