/**
 * Assigns each key to one member of a pool, by rendezvous hashing: the member with the highest score for the key owns
 * it. So only the keys of a member that comes or goes move.
 *
 * Nodes of different releases must agree on the owner, so the score is a part of the protocol (`spec/protocol.md`).
 */
import { fnv1a, mixWords } from "../../../internal/numbers/hash.ts"

export const scoreOf = (keyHash: number, name: string): number => mixWords(0, keyHash, fnv1a(name))

/** Returns `undefined` if there is no member. The result does not depend on the order of the members. */
export const ownerOf = <M extends { readonly id: string }>(key: string, members: ReadonlyArray<M>): M | undefined => {
  // `node main.ts` checks no types, and all numbers would have the same owner.
  if (typeof key !== "string") throw new TypeError(`the key of a pool must be a string, but has the type ${typeof key}`)
  const keyHash = fnv1a(key)
  let owner: M | undefined
  let highest = 0
  for (const member of members) {
    const score = scoreOf(keyHash, member.id)
    if (owner === undefined || score > highest || (score === highest && member.id < owner.id)) {
      owner = member
      highest = score
    }
  }
  return owner
}
