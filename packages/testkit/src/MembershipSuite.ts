/**
 * Conformance suite for membership protocols.
 *
 * The suite registers its tests with vitest. Each test simulates a small cluster in which nodes join, leave, crash,
 * restart, lose contact or use the same name. The suite checks that all nodes learn of the changes in time.
 *
 * **Gotchas**
 *
 * This module needs `vitest` and `@effect/vitest`, which are optional peer dependencies. For that reason the index of
 * `@effect-gossip/testkit` does not export it. Import it by its full path.
 *
 * **Example** (Testing a protocol)
 *
 * ```ts
 * import * as MembershipSuite from "@effect-gossip/testkit/MembershipSuite"
 * import { MyProtocol } from "./MyProtocol.ts"
 *
 * MembershipSuite.suite("MyProtocol", {
 *   protocol: MyProtocol.layer({ heartbeatInterval: "1 second" }),
 *   bounds: { crashed: "15 seconds" },
 *   minorityDeclaresDeath: false
 * })
 * ```
 *
 * @since 0.1.0
 */
import { register } from "./internal/conformance.ts"
import { cases } from "./internal/membershipSuite/cases.ts"
import { type Bounds, defaults, type Options } from "./internal/membershipSuite/options.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

export { type Bounds, defaults, type Options }

// -----------------------------------------------------------------------------
// suite
// -----------------------------------------------------------------------------

/**
 * Registers the tests with vitest, in a `describe` block with the given name. A cluster needs 4 nodes or more.
 *
 * @category testing
 * @since 0.1.0
 */
export const suite = (name: string, options: Options): void =>
  register(name, options.timeout ?? defaults.timeout, cases(options))
