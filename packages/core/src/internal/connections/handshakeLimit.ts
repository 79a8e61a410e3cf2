/** Limits the time and the number of handshakes on incoming connections from unknown peers. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { constFalse } from "effect/Function"
import * as Option from "effect/Option"
import { type Address, parts } from "../../Address.ts"

/** Maximum duration of a handshake, in milliseconds. */
export const handshakeTimeout = 10_000

/** Maximum number of handshakes in progress. */
const capacity = 256

/**
 * A host with more than this many handshakes in progress is the first to lose a connection when the limit is reached.
 * The number is well above 1, because an honest member can have several handshakes at once.
 */
const fairShare = 32

interface Entry {
  readonly host: string
  readonly close: () => void
  readonly isBusy: () => boolean
}

/**
 * Keeps at most 256 connections whose handshake has not finished, so that unknown peers cannot lock members out.
 *
 * **When to use**
 *
 * Use it in a transport that runs its own handshake. A node, `SealedTransport` and `TcpEndpoint` already use it.
 *
 * **Details**
 *
 * At the limit, a new connection displaces the oldest one, which is then closed. If any host has more than 32
 * connections, the oldest connection of the host with the most is displaced instead. So a host that opens many
 * connections and sends nothing displaces only its own.
 *
 * @category models
 * @since 0.1.0
 */
export class HandshakeLimit {
  /** The connections, oldest first. */
  readonly #entries = new Set<Entry>()

  /** Runs a handshake. Returns `None` if it has taken more than 10 seconds, or was displaced. Close its connection then. */
  run<A, E, R>(from: Address, handshake: Effect.Effect<A, E, R>): Effect.Effect<Option.Option<A>, E, R> {
    return Effect.suspend(() => {
      const displaced = Deferred.makeUnsafe<void>()
      return Effect.acquireUseRelease(
        Effect.sync(() => this.add(parts(from).host, () => Deferred.doneUnsafe(displaced, Effect.void))),
        () =>
          Effect.raceFirst(
            Effect.asSome(handshake),
            Effect.as(Effect.timeoutOption(Deferred.await(displaced), handshakeTimeout), Option.none<A>())
          ),
        (remove) => Effect.sync(remove)
      )
    })
  }

  /**
   * Counts a connection, without a timeout, until you call the returned function.
   *
   * @param close called if the connection is displaced
   * @param isBusy returns whether the peer waits for this process. Such a connection is displaced last
   */
  add(host: string, close: () => void, isBusy: () => boolean = constFalse): () => void {
    if (this.#entries.size >= capacity) this.displace()
    const entry = { host, close, isBusy }
    this.#entries.add(entry)
    return () => {
      this.#entries.delete(entry)
    }
  }

  /** Displaces one connection. Returns false if there is none. */
  displace(): boolean {
    const all = [...this.#entries]
    const idle = all.filter(({ isBusy }) => !isBusy())
    const candidates = idle.length > 0 ? idle : all
    const counts = new Map<string, number>()
    for (const { host } of candidates) counts.set(host, (counts.get(host) ?? 0) + 1)
    const most = Math.max(...counts.values())
    const entry = candidates.find(({ host }) => most <= fairShare || counts.get(host) === most)
    if (entry === undefined) return false
    this.#entries.delete(entry)
    entry.close()
    return true
  }
}
