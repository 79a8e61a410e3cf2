/** What a listener reads its elements from: a `Subscriber` of a service, or any stream. */
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Channel from "effect/Channel"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import type * as Pull from "effect/Pull"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"

/** Waits for the next batch of elements. Fails with `Done` after the last batch. */
export type Batch<A, E, R = never> = Pull.Pull<NonEmptyReadonlyArray<A>, E, void, R>

export interface EventSource<A, E, R = never> {
  /** Can take elements from a buffer at once, so call it only within an effect, and run the result once. */
  pull(): Batch<A, E, R>
  /** Stops buffering events. A handler may still be running, and the method may be called again. */
  unsubscribe?(): void
  /** Releases the resources of the source, after the last handler has ended. */
  release?(exit: Exit.Exit<unknown, unknown>): Effect.Effect<void>
}

/** Runs a stream from the first pull on. */
export class StreamSource<A, E, R> implements EventSource<A, E, R> {
  readonly #resources: Scope.Closeable = Scope.makeUnsafe()
  #next: Batch<A, E, R>

  constructor(stream: Stream.Stream<A, E, R>) {
    const start = Effect.suspend(() => Channel.toPullScoped(Stream.toChannel(stream), this.#resources))
    this.#next = Effect.flatMap(start, (next) => {
      this.#next = next
      return next
    })
  }

  pull(): Batch<A, E, R> {
    return this.#next
  }

  release(exit: Exit.Exit<unknown, unknown>): Effect.Effect<void> {
    return Scope.close(this.#resources, exit)
  }
}
