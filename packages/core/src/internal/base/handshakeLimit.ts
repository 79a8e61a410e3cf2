/** Limits the time and the number of handshakes on incoming connections from unknown peers. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { type Address, parts } from "../../Address.ts"

/** Maximum duration of a handshake, in milliseconds. */
export const handshakeTimeout = 10_000

/** Maximum number of handshakes in progress. */
const capacity = 256

/**
 * At the limit, a new handshake ends the oldest one of the host that has the most. So a host that opens many silent
 * connections displaces only its own.
 */
export class HandshakeLimit {
  readonly #hosts = new Map<string, Set<Deferred.Deferred<void>>>()
  #size = 0

  /** Runs a handshake. Returns `None` if it has taken too long, or was displaced. */
  run<A, E, R>(from: Address, handshake: Effect.Effect<A, E, R>): Effect.Effect<Option.Option<A>, E, R> {
    const { host } = parts(from)
    return Effect.acquireUseRelease(
      Effect.sync(() => this.#add(host)),
      (displaced) =>
        Effect.raceFirst(
          Effect.asSome(handshake),
          Effect.as(Effect.timeoutOption(Deferred.await(displaced), handshakeTimeout), Option.none<A>())
        ),
      (displaced) => Effect.sync(() => this.#remove(host, displaced))
    )
  }

  #add(host: string): Deferred.Deferred<void> {
    if (this.#size >= capacity) {
      const [busiest, [oldest]] = [...this.#hosts].reduce((a, b) => b[1].size > a[1].size ? b : a)
      this.#remove(busiest, oldest!)
      Deferred.doneUnsafe(oldest!, Effect.void)
    }
    const displaced = Deferred.makeUnsafe<void>()
    this.#hosts.set(host, (this.#hosts.get(host) ?? new Set<Deferred.Deferred<void>>()).add(displaced))
    this.#size++
    return displaced
  }

  #remove(host: string, handshake: Deferred.Deferred<void>): void {
    const handshakes = this.#hosts.get(host)
    if (handshakes?.delete(handshake) !== true) return
    this.#size--
    if (handshakes.size === 0) this.#hosts.delete(host)
  }
}
