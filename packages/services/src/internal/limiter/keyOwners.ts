/** Assigns each key to one node by consistent hashing. */
import * as HashRing from "effect/HashRing"
import * as PrimaryKey from "effect/PrimaryKey"
import type { Role } from "./messages.ts"

type Owner = PrimaryKey.PrimaryKey & { readonly name: string }

const ringOf = (names: ReadonlyArray<string>) => {
  const nodes = names.map((name) => ({ name, [PrimaryKey.symbol]: () => name }))
  let ring: HashRing.HashRing<Owner> | undefined
  return (key: string) => HashRing.get(ring ??= HashRing.addMany(HashRing.make<Owner>(), nodes), key)?.name
}

/** One node's view of the owners. A change of a role or of a link makes a new view. */
export class KeyOwners {
  /** The other nodes that this node can reach. */
  readonly peers: ReadonlyArray<string>
  /** The peers that still hand over their counts before they stop. */
  readonly leaving: ReadonlyArray<string>
  readonly #self: string
  readonly #rings: Record<"all" | "reachable" | "relays", ReturnType<typeof ringOf>>
  readonly #reachesAll: boolean

  constructor(self: string, roles: ReadonlyMap<string, Role>, unreachable: ReadonlySet<string>) {
    const names = [...roles.keys()]
    const owning = [...roles.values()].includes("Owner") ? "Owner" : "Joining"
    const all = names.filter((name) => roles.get(name) === owning)
    const reachable = all.filter((name) => !unreachable.has(name))
    const relays = reachable.filter((name) => name !== self)
    this.peers = names.filter((name) => name !== self && !unreachable.has(name))
    this.leaving = this.peers.filter((name) => roles.get(name) === "Leaving")
    this.#self = self
    this.#rings = { all: ringOf(all), reachable: ringOf(reachable), relays: ringOf(relays) }
    this.#reachesAll = reachable.length === all.length
  }

  /** Returns the first owner that this node can reach, or else this node. */
  ownerOf(key: string): string {
    return this.#rings.reachable(key) ?? this.#self
  }

  /** Like `ownerOf`. But before this node replaces an owner, it asks a peer, which may still reach that owner. */
  firstHopOf(key: string): string {
    if (this.#reachesAll) return this.ownerOf(key)
    return this.#rings.all(key) === this.#self ? this.#self : this.#rings.relays(key) ?? this.#self
  }
}
