/**
 * Conformance suite for broadcast strategies.
 *
 * The suite registers its tests with vitest. Each test simulates a small cluster in which nodes publish, lose contact,
 * crash and restart. The suite checks that every subscriber receives every message once and in time.
 *
 * **Gotchas**
 *
 * This module needs `vitest` and `@effect/vitest`, which are optional peer dependencies. For that reason the index of
 * `@effect-gossip/testkit` does not export it. Import it by its full path.
 *
 * **Example** (Testing a strategy)
 *
 * ```ts
 * import * as BroadcastSuite from "@effect-gossip/testkit/BroadcastSuite"
 * import { MyStrategy } from "./MyStrategy.ts"
 *
 * BroadcastSuite.suite("MyStrategy", {
 *   strategy: MyStrategy.layer({ fanOut: 3 }),
 *   bounds: { spread: "5 seconds" }
 * })
 * ```
 *
 * @since 0.1.0
 */
import { cases } from "./internal/broadcastSuite/cases.ts"
import { type Bounds, defaults, type Options } from "./internal/broadcastSuite/options.ts"
import { register } from "./internal/conformance.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

export { type Bounds, defaults, type Options }

// -----------------------------------------------------------------------------
// suite
// -----------------------------------------------------------------------------

/**
 * Registers the tests with vitest, in a `describe` block with the given name. A cluster needs 3 nodes or more.
 *
 * @category testing
 * @since 0.1.0
 */
export const suite = (name: string, options: Options): void =>
  register(name, options.timeout ?? defaults.timeout, cases(options))
