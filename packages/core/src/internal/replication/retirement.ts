/**
 * Decides when this node can retire its former replicas in a CRDT.
 *
 * Each process writes as a new replica, so a state grows with every restart. To save space, a new process combines the
 * writes of all earlier processes of its node (`Crdt.retire`). Writes that are missing from its state at that moment
 * would be lost. So the process waits until
 *
 * - no member is dead, because a dead member may hold writes that this process lacks, and
 * - it has compared its state with each member, at least {@link settleTime} after it has opened the collection. By
 *   then, no rumor from an earlier process is still on its way.
 *
 * Only the node itself retires its former replicas, so no replica is retired twice.
 */
import type { ReplicaContext } from "./context.ts"
import type { Member } from "./members.ts"

/** Time in milliseconds after which all rumors from an earlier process have arrived. */
const settleTime = 5000

export class Retirement {
  readonly #context: ReplicaContext
  readonly #openedAt: number
  /** The members with which this node has compared its state, and their incarnations. */
  readonly #compared = new Map<string, number>()

  constructor(context: ReplicaContext) {
    this.#context = context
    this.#openedAt = context.now
  }

  /** Records that this node has all of a member's data. */
  compared({ id, incarnation }: Member): void {
    if (this.#context.now >= this.#openedAt + settleTime) this.#compared.set(id, incarnation)
  }

  /** Whether this node has all writes of its former replicas. */
  get isDue(): boolean {
    const { members, now, settings } = this.#context
    for (const id of this.#compared.keys()) if (members.get(id) === undefined) this.#compared.delete(id)
    for (const { deadSince, id, incarnation } of members.all) {
      if (deadSince !== undefined || this.#compared.get(id) !== incarnation) return false
    }
    // a node that knows no other member may be separated from the cluster, so it waits for the whole retention period
    return this.#compared.size > 0 || now >= this.#openedAt + settings.retention
  }
}
