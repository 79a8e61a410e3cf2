import * as Effect from "effect/Effect"

/**
 * The pool of streams that are not authenticated yet.
 *
 * A new stream always gets a place. If the pool is full, the host with the most streams loses its oldest one. So each
 * host has an equal share, and slow streams cannot keep out a peer on the same host either.
 */
export class PendingStreams {
  readonly #capacity: number
  /** Oldest first. */
  readonly #streams = new Set<{ readonly host: string; readonly evict: () => void }>()

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  /** Takes a place until the effect is interrupted. Succeeds when the stream loses its place. */
  untilEvicted(host: string): Effect.Effect<void> {
    return Effect.callback((resume) => {
      const stream = { host, evict: () => resume(Effect.void) }
      this.#streams.add(stream)
      if (this.#streams.size > this.#capacity) this.#evict()
      return Effect.sync(() => void this.#streams.delete(stream))
    })
  }

  #evict(): void {
    const counts = new Map<string, number>()
    for (const { host } of this.#streams) counts.set(host, (counts.get(host) ?? 0) + 1)
    const most = Math.max(...counts.values())
    const oldest = [...this.#streams].find(({ host }) => counts.get(host) === most)!
    this.#streams.delete(oldest)
    oldest.evict()
  }
}
