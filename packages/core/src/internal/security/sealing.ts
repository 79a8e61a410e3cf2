/** The state that sealed datagrams and sealed streams share. */
import type { Address } from "../../Address.ts"
import type { RefusalReceiver, Transport } from "../../Transport.ts"
import type { ClusterKeys } from "./clusterKeys.ts"
import type { Migration } from "./migration.ts"
import type { Sessions } from "./sessions.ts"

export interface Sealing {
  /** The transport that carries the sealed bytes. */
  readonly inner: Transport["Service"]
  readonly keys: ClusterKeys
  readonly sessions: Sessions
  readonly migration: Migration
  /** Returns the time of the monotonic clock, in milliseconds. */
  readonly now: () => number
  onRefusal: RefusalReceiver | undefined
}

/** The reasons for refusing a message, each with its log message. */
const explanations = {
  PlainPeer: "the message is not sealed. Give the peer the cluster key, or begin a migration with the mode \"accept\"",
  UnknownKey: "this node does not have the key of the peer. Give all nodes the same keys",
  RemovedKey: "the peer uses a removed key, and now gets the current one. Update the configuration of the peer",
  BadSeal: "no key of this node opens the message. The peer has another key, or somebody has changed the message",
  StaleClock: "the timestamp is wrong by more than 30 s, so the sender must answer a challenge. Check both clocks",
  Replay: "the message is a copy, or older than this process. If this happens often, somebody replays recorded traffic",
  Unproven: "the sender has not answered a challenge. Check that datagrams pass in both directions",
  ForeignVersion: "the peer seals with another version than 1. Upgrade this node"
}

export const refuse = (sealing: Sealing, reason: keyof typeof explanations, from: Address, detail?: string): void =>
  sealing.onRefusal?.(
    reason,
    `refused a message of ${from}${detail === undefined ? "" : ` (${detail})`}: ${explanations[reason]}`
  )
