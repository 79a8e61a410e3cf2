/** Limits the amount that each key may use in a period. The period of a key starts with its first use. */
export class RateLimit {
  readonly #limit: number
  readonly #period: number
  readonly #maxKeys: number
  /** The keys whose period has not ended yet, oldest first. */
  readonly #periods = new Map<string, { readonly endsAt: number; used: number }>()

  /** @param options.maxKeys maximum number of keys that are tracked at the same time. Further keys are refused */
  constructor(options: { readonly limit: number; readonly period: number; readonly maxKeys: number }) {
    this.#limit = options.limit
    this.#period = options.period
    this.#maxKeys = options.maxKeys
  }

  /** Returns whether `take` would succeed now. */
  hasRoom(key: string, now: number): boolean {
    const period = this.#periods.get(key)
    if (period !== undefined) return period.endsAt <= now || period.used < this.#limit
    if (this.#periods.size < this.#maxKeys) return true
    const [oldest] = this.#periods.values()
    return oldest!.endsAt <= now
  }

  /** Returns whether the key is still below its limit. If so, counts the amount. */
  take(key: string, amount: number, now: number): boolean {
    for (const [oldest, { endsAt }] of this.#periods) {
      if (endsAt > now) break
      this.#periods.delete(oldest)
    }
    let period = this.#periods.get(key)
    if (period === undefined) {
      if (this.#periods.size >= this.#maxKeys) return false
      period = { endsAt: now + this.#period, used: 0 }
      this.#periods.set(key, period)
    }
    if (period.used >= this.#limit) return false
    period.used += amount
    return true
  }
}
