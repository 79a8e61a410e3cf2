/** Members and their answers, for the tests of the first sync that need no simulator. */
import type { Address } from "../../../src/Address.ts"
import type { Peer } from "../../../src/node/Protocol.ts"
import type { CopyAnswer } from "../../../src/replication/firstSync/copies.ts"

export const peer = (id: string): Peer => ({ id, address: `${id}:7946` as Address })

export const states = {
  Synced: { copy: "Synced", isLeaving: false },
  Syncing: { copy: "Syncing", isLeaving: false, digest: Uint8Array.of(1) },
  Absent: { copy: "Absent", isLeaving: false },
  /** The member is leaving, or has closed the collection. */
  Leaving: { copy: "Absent", isLeaving: true },
  /** The member runs without `Gossip.provideNode`. */
  UnwrappedAbsent: { copy: "Absent", isLeaving: false, mayBeReadyEarly: true },
  UnwrappedSyncing: { copy: "Syncing", isLeaving: false, mayBeReadyEarly: true },
  /** The member has been ready. */
  ReadyAbsent: { copy: "Absent", isLeaving: false, hasBeenReady: true },
  ReadyLeaving: { copy: "Absent", isLeaving: true, hasBeenReady: true },
  /** The member has the same entries as this node. */
  Equal: { copy: "Synced", isLeaving: false, isEqual: true },
  Silent: undefined
} as const satisfies Record<string, CopyAnswer["state"]>

/** The answer of each member, by its name. */
export type Answers = Record<string, keyof typeof states>

export const answersOf = (answers: Answers): Array<CopyAnswer> =>
  Object.entries(answers).map(([id, answer]) => ({ peer: peer(id), state: states[answer] }))
