/**
 * Conformance suite for implementations of `Transport`.
 *
 * The suite registers its tests with vitest. The tests check datagrams, connections, limits, errors and the
 * release of resources.
 *
 * **Gotchas**
 *
 * This module needs `vitest` and `@effect/vitest`, which are optional peer dependencies. For that reason the index of
 * `@effect-gossip/testkit` does not export it. Import it by its full path.
 *
 * **Example** (Testing a transport)
 *
 * ```ts
 * import { Address } from "@effect-gossip/core"
 * import * as TransportSuite from "@effect-gossip/testkit/TransportSuite"
 * import { MyTransport } from "./MyTransport.ts"
 *
 * TransportSuite.suite("MyTransport", {
 *   layer: (options) => MyTransport.layer({ ...options, address: options.address ?? "127.0.0.1:0" }),
 *   unreachable: Address.fromStringUnsafe("127.0.0.1:1"),
 *   time: "live"
 * })
 * ```
 *
 * @since 0.1.0
 */
import type { Address } from "@effect-gossip/core/Address"
import type { GossipError } from "@effect-gossip/core/Gossip"
import { Transport, type TransportError } from "@effect-gossip/core/transport/Transport"
import { describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as TestClock from "effect/testing/TestClock"
import { connections } from "./internal/transportSuite/connections.ts"
import { datagrams } from "./internal/transportSuite/datagrams.ts"
import type { OpenOptions, Register } from "./internal/transportSuite/fixture.ts"
import { lifecycle } from "./internal/transportSuite/lifecycle.ts"
import { peer } from "./internal/transportSuite/peer.ts"
import { strangers } from "./internal/transportSuite/strangers.ts"
import { transfers } from "./internal/transportSuite/transfers.ts"
import * as VirtualTime from "./VirtualTime.ts"

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

export type {
  /**
   * Options for a transport in a test. For options that are not set, your transport can use any value.
   *
   * @category options
   * @since 0.1.0
   */
  OpenOptions
}

/**
 * Options of the suite.
 *
 * @category options
 * @since 0.1.0
 */
export interface Options<R = never, E = never> {
  /** Opens a transport. */
  readonly layer: (options: OpenOptions) => Layer.Layer<Transport, TransportError | GossipError, R>

  /**
   * Opens a transport that can connect to yours, but never performs your handshake. Usually this is the plain transport
   * that yours wraps. The suite opens many such connections, and checks that cluster members can still connect. This
   * option is required if your transport sets `protection`, which means that it uses a cluster key or TLS.
   */
  readonly stranger?: ((options: OpenOptions) => Layer.Layer<Transport, TransportError | GossipError, R>) | undefined

  /** Services that the transports of one test share, for example a network. Default: none. */
  readonly shared?: Layer.Layer<R, E> | undefined

  /** An address at which no transport is listening. A connection to this address must fail within 4 seconds. */
  readonly unreachable: Address

  /** Clock of the tests: the real clock, virtual time, or Effect's `TestClock`, which the suite advances. */
  readonly time: "live" | "TestClock" | "VirtualTime"

  /** Time to wait until all messages in transit have arrived. Default: 100 ms. */
  readonly settle?: Duration.Input | undefined
}

// -----------------------------------------------------------------------------
// suite
// -----------------------------------------------------------------------------

/**
 * Registers the tests with vitest, in a `describe` block with the given name.
 *
 * @category testing
 * @since 0.1.0
 */
export const suite = <R = never, E = never>(name: string, options: Options<R, E>): void => {
  const register: Register = (name, test) => {
    const program = Effect.gen(function*() {
      // without the option `shared`, the type `R` is `never`
      const shared = yield* Layer.build((options.shared ?? Layer.empty) as Layer.Layer<R, E>)
      let index = 0
      const open = (layer: typeof options.layer, asked?: Omit<OpenOptions, "index">) =>
        Effect.suspend(() => Layer.build(layer({ ...asked, index: index++ }))).pipe(
          Effect.map((context) => peer(Context.get(context, Transport))),
          Effect.provideContext(shared)
        )
      yield* test({
        open: (asked) => open(options.layer, asked),
        openStranger: options.stranger && open(options.stranger),
        unreachable: options.unreachable,
        settle: Effect.sleep(options.settle ?? "100 millis")
      })
    })
    switch (options.time) {
      case "live":
        return it.live(name, () => program)
      case "TestClock":
        return it.effect(name, () => Effect.andThen(Effect.forkScoped(passing), program))
      case "VirtualTime":
        return it(name, () => VirtualTime.runUnsafe(Effect.scoped(program)))
    }
  }
  describe(name, () => {
    describe("datagrams", () => datagrams(register))
    describe("connections", () => connections(register))
    describe("the end that connects", () => transfers(register, "client"))
    describe("the end that accepts", () => transfers(register, "server"))
    describe("strangers", () => strangers(register))
    describe("lifecycle", () => lifecycle(register))
  })
}

/** Advances the `TestClock` continuously. */
const passing = Effect.forever(Effect.andThen(TestClock.adjust("1 millis"), Effect.yieldNow))
