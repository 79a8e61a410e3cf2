/**
 * A rate limit for a whole cluster. Each node counts its admitted requests in a shared CRDT. The value of the CRDT is
 * the sum over all nodes.
 *
 * A node bases its decision on the counts that it has received so far, without asking other nodes. The cluster can
 * therefore exceed the limit while counts are in transit, which takes a few milliseconds. During a partition each side
 * can admit the full limit. If a limit must never be exceeded, give each node its own share.
 *
 * Each node starts a new window according to its own clock. If the clocks differ, the windows of the nodes overlap.
 */
import { ORMap, PNCounter } from "@effect-gossip/core/Crdt"
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as ReplicatedCrdt from "@effect-gossip/core/ReplicatedCrdt"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"

const Windows = ORMap({ key: Schema.Int, value: PNCounter })

/** Number of admitted requests in each window. The key is the start of the window. */
export class Admitted extends ReplicatedCrdt.Service<Admitted>()("examples/Admitted", { crdt: Windows }) {}

export interface Options {
  /** Maximum number of requests that all nodes together admit in a window. */
  readonly limit: number
  readonly window: Duration.Input
}

export class Limiter extends Context.Service<Limiter, {
  /** Returns whether the limit allows another request. If so, the request is counted. */
  readonly take: Effect.Effect<boolean, GossipError>
  /**
   * Gives back quota that was taken in the current window but not used. Any node can then use it to admit other
   * requests.
   */
  readonly giveBack: (count: number) => Effect.Effect<void, GossipError>
  /** Number of admitted requests in the current window, as far as this node knows. */
  readonly used: Effect.Effect<number, GossipError>
}>()("examples/rate-limit/Limiter") {}

export const layer = (options: Options) =>
  Layer.effect(
    Limiter,
    Effect.gen(function*() {
      const admitted = yield* Admitted
      const length = Duration.toMillis(options.window)
      const window = Effect.map(Clock.currentTimeMillis, (now) => now - now % length)
      const usedIn = (state: typeof Windows.empty, window: number) =>
        Option.getOrElse(Windows.get(state, window), () => 0)

      return Limiter.of({
        take: Effect.gen(function*() {
          const now = yield* window
          // the update reads and writes in one step, so that concurrent requests on this node cannot interfere with
          // each other
          const version = yield* admitted.update((state, writer) =>
            usedIn(state, now) >= options.limit
              ? Windows.empty
              : Windows.update(state, now, (counter) => PNCounter.increment(counter, writer))
          )
          return Option.isSome(version)
        }),
        giveBack: Effect.fnUntraced(function*(count) {
          const now = yield* window
          yield* admitted.update((state, writer) => {
            const unused = Math.min(count, usedIn(state, now))
            return unused <= 0
              ? Windows.empty
              : Windows.update(state, now, (counter) => PNCounter.decrement(counter, writer, unused))
          })
        }),
        used: Effect.flatMap(window, (now) => Effect.map(admitted.state, (state) => usedIn(state, now)))
      })
    })
  ).pipe(Layer.provide(Layer.provideMerge(removeOldWindows(options), Admitted.layer)))

const removeOldWindows = ({ window }: Options) =>
  Layer.effectDiscard(Effect.gen(function*() {
    const admitted = yield* Admitted
    const remove = Effect.gen(function*() {
      const now = yield* Clock.currentTimeMillis
      for (const [start] of yield* admitted.value) {
        // keep the last ten windows, because the nodes' clocks may disagree
        if (start + 10 * Duration.toMillis(window) < now) {
          yield* admitted.update((state) => Windows.remove(state, start))
        }
      }
    })
    yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(window), Effect.ignore(remove))))
  }))
