/** Finds the keys of one group of a map, at a cost that does not depend on the other groups. It has no tombstones. */

/** Returns the group of an encoded key, or `undefined` if the key has none. */
export type GroupOf = (encodedKey: string) => string | undefined

export class GroupIndex {
  readonly #groupOf: GroupOf
  readonly #groups = new Map<string, Set<string>>()

  constructor(groupOf: GroupOf) {
    this.#groupOf = groupOf
  }

  add(encodedKey: string): void {
    const group = this.#groupOf(encodedKey)
    if (group !== undefined) this.#groups.set(group, (this.#groups.get(group) ?? new Set<string>()).add(encodedKey))
  }

  delete(encodedKey: string): void {
    const group = this.#groupOf(encodedKey)
    if (group === undefined) return
    const keys = this.#groups.get(group)
    keys?.delete(encodedKey)
    if (keys?.size === 0) this.#groups.delete(group)
  }

  find(group: string): ReadonlyArray<string> {
    return Array.from(this.#groups.get(group) ?? [])
  }
}
