/**
 * Binds the holders of `ownEntries.ts` to scopes. A scope has one holder and one finalizer for each key, however often it
 * tracks that key. Otherwise it would keep each value in memory, and would publish the old values again when it closes.
 */
import type * as Scope from "effect/Scope"
import type { OwnEntries } from "./ownEntries.ts"

export class ScopeHolders {
  readonly #own: OwnEntries
  /** For each scope and key, the function that releases the holder. */
  readonly #releases = new WeakMap<Scope.Scope, Map<string, () => void>>()

  constructor(own: OwnEntries) {
    this.#own = own
  }

  /** Makes the scope the newest holder of a key. After `Added`, the caller must `release` the key when the scope closes. */
  hold(scope: Scope.Scope, key: string, value: string): "Added" | "Replaced" {
    const releases = this.#releases.getOrInsertComputed(scope, () => new Map<string, () => void>())
    const releaseFormer = releases.get(key)
    // Add the new holder first, so that the entry does not end in between.
    releases.set(key, this.#own.track(key, value))
    if (releaseFormer === undefined) return "Added"
    releaseFormer()
    return "Replaced"
  }

  release(scope: Scope.Scope, key: string): void {
    const releases = this.#releases.get(scope)
    releases?.get(key)?.()
    releases?.delete(key)
  }
}
