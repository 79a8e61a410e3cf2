/**
 * Tracks which PostgreSQL server is the primary, from the answers that servers give about themselves.
 *
 * For example, server A accepts writes, and later server B does. That is a failover, and A is now the former primary.
 *
 * @pure
 */

/**
 * For this many milliseconds after a failover, connections to the former primary are refused, even if that server still
 * claims to accept writes.
 */
const failoverWindow = 30_000

/** `NewPrimary` is the role of a server in the one answer that reveals a failover. */
export type Role = "Primary" | "NewPrimary" | "FormerPrimary" | "ReadOnly"

export class PrimaryTracker {
  #primary: string | undefined
  #lastFailover: { readonly from: string; readonly at: number } | undefined

  /** The id of the last server that accepted writes. */
  get primary(): string | undefined {
    return this.#primary
  }

  /**
   * Whether a connection that is taken from the pool at `time` may lead to the former server. This holds for any time
   * before the last failover, and for the 30 s after it. The result is false if there was no failover.
   */
  mayLeadToFormerServer(time: number): boolean {
    return this.#lastFailover !== undefined && time < this.#lastFailover.at + failoverWindow
  }

  /** Records the answer of a server, and returns its role. */
  observe({ id, isReadOnly }: { readonly id: string; readonly isReadOnly: boolean }, now: number): Role {
    if (isReadOnly) return "ReadOnly"
    // Refuse the former primary, even if it does not report that it is read-only. Its commits would hang, because each
    // one waits for a confirmation from the standby, and that standby has become the new primary.
    if (id === this.#lastFailover?.from && this.mayLeadToFormerServer(now)) return "FormerPrimary"
    const before = this.#primary
    this.#primary = id
    if (before === undefined || before === id) return "Primary"
    this.#lastFailover = { from: before, at: now }
    return "NewPrimary"
  }
}
