/** Counts the voters that a node reaches: Redis's `cluster_size` and `cluster_state`. */
import type { MemberTable } from "../table/memberTable.ts"
import { votes } from "../table/memberUpdate.ts"

/** The voters, as one node sees them. */
export interface QuorumState {
  /**
   * `Ok` if this node reaches a majority of the voters, itself included. Otherwise `Lost`, because this node may be in
   * the smaller part of a partitioned cluster. The status is also `Lost` before the first seed has answered, and after
   * the node has left.
   */
  readonly status: "Ok" | "Lost"
  /** Number of voters, dead ones included. Voters that have left do not count. The number is at least `minVoters`. */
  readonly voters: number
  /** Number of voters that respond to this node. */
  readonly reachable: number
}

/**
 * Counts voters by name, so that a member that has moved counts once. Dead voters count, as in Redis: otherwise the
 * minority side of a partition could become a majority by declaring the others dead.
 */
export const quorumOf = (table: MemberTable, minVoters: number): QuorumState => {
  const isReachable = new Map<string, boolean>()
  for (const { state } of table.dead) {
    if (votes(state)) isReachable.set(state.id, false)
  }
  for (const { isLocallySuspected, state } of table.live) {
    // If the live member does not vote, its name does not count, even if a dead process with that name was a voter.
    if (!votes(state)) isReachable.delete(state.id)
    else if (!isLocallySuspected || !isReachable.has(state.id)) isReachable.set(state.id, !isLocallySuspected)
  }
  let reachable = 0
  for (const isCounted of isReachable.values()) if (isCounted) reachable++
  const voters = Math.max(isReachable.size, minVoters)
  return { status: reachable > voters / 2 ? "Ok" : "Lost", voters, reachable }
}
