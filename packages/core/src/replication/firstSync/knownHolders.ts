/**
 * Remembers which members have the collections that this node has not opened. Such a member is a _holder_.
 *
 * For example, only the web server uses a map, and stalls while its replacement starts. The replacement reaches only a
 * worker, which lacks the map. But the worker has received the web server's summaries, and so its answer names the web
 * server. The replacement can then tell this map from one that no node has yet.
 */
import { RecentMap } from "../../internal/collections/recentMap.ts"
import { fnv1a } from "../../internal/numbers/hash.ts"
import type { ReplicaContext } from "../internal/context.ts"
import { type Holder, maxHolders } from "../internal/messages.ts"
import { sourceGrace } from "./sourceGrace.ts"

/** Maximum number of collections whose holders the node remembers. */
const maxCollections = 4096

export class KnownHolders {
  readonly #context: ReplicaContext
  /** The members that have last sent a summary of a collection, by the hash of its name. */
  readonly #senders = new RecentMap<number, RecentMap<string, true>>(maxCollections)

  constructor(context: ReplicaContext) {
    this.#context = context
  }

  /** Records that a member has sent the summary of a collection. */
  add(nameHash: number, id: string): void {
    const senders = this.#senders.get(nameHash) ?? new RecentMap<string, true>(maxHolders)
    this.#senders.set(nameHash, senders.set(id, true))
  }

  /** Returns the holders of a collection that are live, or have been dead for less than `sourceGrace`. */
  of(name: string): ReadonlyArray<Holder> {
    const { members, now } = this.#context
    const holders: Array<Holder> = []
    for (const id of this.#senders.get(fnv1a(name))?.keys() ?? []) {
      const member = members.get(id)
      if (member === undefined) continue
      const deadFor = Math.floor(now - (member.deadSince ?? now))
      if (deadFor < sourceGrace) holders.push({ id, address: member.address, deadFor })
    }
    return holders
  }
}
