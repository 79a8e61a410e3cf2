/**
 * Starts nodes under Effect's `TestClock`, for tests that compose their nodes by hand.
 *
 * A layer can wait for other nodes or for a timer while it is built. For example, it reads a map, takes a lease, waits for
 * readiness, or calls an entity. `Layer.build` then never ends, because the test neither starts the next node nor advances
 * the clock. {@link start} does both.
 *
 * **Example** (Two nodes, of which the seed is the second)
 *
 * ```ts import.meta.vitest check
 * import { Address, Gossip, MemoryTransport, Readiness, Swim } from "@effect-gossip/core"
 * import { TestNodes } from "@effect-gossip/testkit"
 * import { it } from "@effect/vitest"
 * import { Context, Effect, Layer } from "effect"
 *
 * const node = (name: string, address: string) =>
 *   Gossip.layer({ name, seeds: ["10.0.0.2:7946"] }).pipe(
 *     Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe(address) })])
 *   )
 *
 * it.effect("a node becomes ready", () =>
 *   Effect.gen(function*() {
 *     const [a] = yield* TestNodes.start([node("a", "10.0.0.1:7946"), node("b", "10.0.0.2:7946")])
 *     yield* TestNodes.run(Context.get(a, Readiness.Readiness).await)
 *   }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
 * ```
 *
 * @since 0.1.0
 */
import type { UseGossipProvideNode } from "@effect-gossip/core/Gossip"
import { asApplication } from "@effect-gossip/core/internal/testing"
import * as Cause from "effect/Cause"
import type * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"

/**
 * The limit of a wait.
 *
 * @category options
 * @since 0.1.0
 */
export interface Options {
  /**
   * The wait fails with `TimeoutError` after the clock has advanced by this time. Default: 1 minute. The test clock
   * keeps advancing while a node waits for real I/O, by about one minute per real second. So slow I/O needs a higher
   * limit.
   */
  readonly atMost?: Duration.Input | undefined
}

/**
 * Builds the layers of several nodes at the same time, and advances the `TestClock` until all are built. Returns the
 * services of each node, in the order of the layers. The nodes stop when the scope closes. If a node waits for a timer
 * while it stops, the clock advances again.
 *
 * As with `Gossip.provideNode`, a node is not ready until its whole layer is built.
 *
 * Fails with the error of a layer, or with a `TimeoutError` that names the layers that still wait.
 *
 * @category constructors
 * @since 0.1.0
 */
export const start: <const Layers extends ReadonlyArray<Layer.Any>>(layers: Layers, options?: Options) => Effect.Effect<
  { -readonly [Index in keyof Layers]: Context.Context<Layer.Success<Layers[Index]>> },
  Layer.Error<Layers[number]> | Cause.TimeoutError,
  Exclude<Layer.Services<Layers[number]>, UseGossipProvideNode> | Scope.Scope
> = (layers, options) =>
  Effect.flatMap(makeScope(options), (scope) => {
    const waiting = new Set(layers.keys())
    const build = (layer: Layer.Any, index: number) =>
      Effect.tap(
        Layer.buildWithScope(asApplication(() => layer as Layer.Layer<never>), scope),
        () => Effect.sync(() => waiting.delete(index))
      )
    const describe = (limit: string) =>
      `TestNodes.start has advanced the clock by ${limit}, but these layers are not built: `
      + `${[...waiting].map((index) => `layers[${index}]`).join(", ")}. `
      + "Start all nodes that they wait for in the same call, such as their seeds, or raise `atMost`"
    return advanceDuring(Effect.forEach(layers, build, { concurrency: "unbounded" }), options, describe)
  }) as never

/**
 * Runs an effect, and advances the `TestClock` until it ends. Use it for a call that may wait for a timer of a node, such as
 * `Membership.leave`, a lease, or the call of an entity.
 *
 * Fails with the error of the effect, or with `TimeoutError`.
 *
 * @category combinators
 * @since 0.1.0
 */
export const run = <A, E, R>(
  effect: Effect.Effect<A, E, R>,
  options?: Options
): Effect.Effect<A, E | Cause.TimeoutError, R> =>
  advanceDuring(
    effect,
    options,
    (limit) =>
      `TestNodes.run has advanced the clock by ${limit}, but its effect still waits. `
      + "Check that the nodes that it needs are running, or raise `atMost`"
  )

/**
 * Makes the scope of the nodes, and advances the clock while that scope closes. A node can wait for a timer while it
 * stops, for example if one of its entities has an open stream.
 */
const makeScope = (options: Options | undefined) => {
  const describe = (limit: string) =>
    `TestNodes.start has advanced the clock by ${limit}, but its nodes have not stopped. `
    + "Look for a finalizer that waits, or raise `atMost`"
  return Effect.acquireRelease(
    Scope.make(),
    (scope, exit) => Effect.orDie(advanceDuring(Scope.close(scope, exit), options, describe))
  )
}

/** The clock advances in steps of this many milliseconds. */
const step = 50

/**
 * How often the test yields to other fibers before each step of the clock. The nodes can then finish work that needs no
 * timer, before the advancing clock makes that work time out.
 */
const turnsPerStep = 50

const advanceDuring = Effect.fnUntraced(function*<A, E, R>(
  effect: Effect.Effect<A, E, R>,
  options: Options | undefined,
  describe: (limit: string) => string
) {
  const limit = Duration.fromInputUnsafe(options?.atMost ?? "1 minute")
  const fiber = yield* Effect.forkChild(effect)
  for (let elapsed = 0;; elapsed += step) {
    for (let turn = 0; turn < turnsPerStep; turn++) {
      yield* Effect.yieldNow
      if (fiber.pollUnsafe() !== undefined) return yield* Fiber.join(fiber)
    }
    if (elapsed >= Duration.toMillis(limit)) break
    yield* TestClock.adjust(step)
  }
  const error = new Cause.TimeoutError(describe(Duration.format(limit)))
  // Interrupt the fiber without waiting for it. The fiber may be uninterruptible, and end only when its node stops.
  fiber.interruptUnsafe()
  return yield* error
})
