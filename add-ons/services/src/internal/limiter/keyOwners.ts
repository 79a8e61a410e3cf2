/**
 * Assigns the key of each rate limit to one node, its owner, by consistent hashing. Keys go to the nodes with the role
 * `Owner` (see `../../README.md`). If there is none, as in a new cluster, they go to the nodes with the role `Joining`.
 */
import * as HashRing from "effect/HashRing"
import * as PrimaryKey from "effect/PrimaryKey"
import type { Role } from "./messages.ts"

type Owner = PrimaryKey.PrimaryKey & { readonly name: string }

/** Returns a function that finds the node for a key, if there is any node. Its first call builds the hash ring. */
const ringOf = (names: ReadonlyArray<string>) => {
  const nodes = names.map((name) => ({ name, [PrimaryKey.symbol]: () => name }))
  let ring: HashRing.HashRing<Owner> | undefined
  return (key: string) => {
    ring ??= HashRing.addMany(HashRing.make<Owner>(), nodes)
    return HashRing.get(ring, key)?.name
  }
}

/** An immutable view of the owners. The node makes a new one when a role or the reachability of a peer changes. */
export class KeyOwners {
  /** The other nodes that this node can reach. */
  readonly peers: ReadonlyArray<string>
  /** The peers that still hand off their counts before they stop. */
  readonly leaving: ReadonlyArray<string>
  readonly #self: string
  /** The hash rings of all owners, of the reachable owners, and of the reachable owners without this node. */
  readonly #rings: Record<"all" | "reachable" | "reachablePeers", ReturnType<typeof ringOf>>
  readonly #reachesAll: boolean

  constructor(self: string, roles: ReadonlyMap<string, Role>, unreachable: ReadonlySet<string>) {
    const names = [...roles.keys()]
    const owningRole = [...roles.values()].includes("Owner") ? "Owner" : "Joining"
    const all = names.filter((name) => roles.get(name) === owningRole)
    const reachable = all.filter((name) => !unreachable.has(name))
    const reachablePeers = reachable.filter((name) => name !== self)
    this.peers = names.filter((name) => name !== self && !unreachable.has(name))
    this.leaving = this.peers.filter((name) => roles.get(name) === "Leaving")
    this.#self = self
    this.#rings = { all: ringOf(all), reachable: ringOf(reachable), reachablePeers: ringOf(reachablePeers) }
    this.#reachesAll = reachable.length === all.length
  }

  /** Returns the owner of a key among the nodes that this node can reach. If there is none, returns this node. */
  ownerOf(key: string): string {
    return this.#rings.reachable(key) ?? this.#self
  }

  /**
   * Returns the node to which this node first sends a request for a key. Normally this is the owner. If the owner is
   * unreachable, this node prefers another peer to itself, even if it is next on the hash ring. That peer may still
   * reach the owner, and the key then keeps a single owner.
   */
  firstHopOf(key: string): string {
    if (this.#reachesAll) return this.ownerOf(key)
    const isOwnKey = this.#rings.all(key) === this.#self
    if (isOwnKey) return this.#self
    return this.#rings.reachablePeers(key) ?? this.#self
  }
}
