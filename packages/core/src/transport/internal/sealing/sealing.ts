/**
 * The state that the datagrams and the connections of a `SealedTransport` share, and the reporting of refused traffic.
 * `../../README.md` defines sealing.
 */
import type * as Effect from "effect/Effect"
import type { Address } from "../../../Address.ts"
import type { Cipher } from "../../Cipher.ts"
import type { RefusalReceiver, Transport } from "../../Transport.ts"
import type { ClusterKeys } from "./clusterKeys.ts"

/**
 * The steps of the migration to sealed messages, in order: the node accepts sealed traffic, then also sends it, and
 * finally refuses unencrypted traffic.
 */
export const modes = ["accept", "send", "require"] as const

export interface Sealing {
  /** The transport that carries the sealed bytes. */
  readonly inner: Transport["Service"]
  readonly cipher: Cipher["Service"]
  readonly keys: ClusterKeys
  readonly mode: typeof modes[number]
  /** Returns 32 secret random bytes. */
  readonly newSecret: Effect.Effect<Uint8Array>
  /** Gets the refusals. The node passes this function to `listen`, so refusals before that call go unreported. */
  onRefusal: RefusalReceiver | undefined
}

/** The reasons for refusing a datagram or a connection, each with its log message. */
const explanations = {
  UnencryptedPeer:
    "the message is not sealed. Give the peer the cluster key, and set its option `sealing` (GOSSIP_SEALING) " +
    "to \"send\" or \"require\"",
  UnknownKey: "this node does not have the key of the peer. Give all nodes the same keys",
  RemovedKey: "this node has removed the last key that it shared with the peer. Give all nodes the same keys",
  BadSeal: "the message is not authentic. Look for an attacker, or for a device that changes traffic",
  StaleClock: "the timestamp is wrong by more than 30 s, so the sender must answer a challenge. Check both clocks",
  Replay: "the message is a duplicate, is very late, or was sent before this process started. " +
    "If this happens often, somebody replays recorded traffic",
  Unproven: "the sender has not answered a challenge. Check that datagrams pass in both directions",
  SlowHandshake: "the peer has not finished its handshake in time. " +
    "If this happens often, look for packet loss, a lack of CPU time, or a flood of connections",
  ForeignVersion: "the peer uses a version of the sealing format other than 1. Upgrade this node"
}

/**
 * Reports that this node has refused traffic. Set `mayBeScan` if the bytes could come from a port scan instead of a
 * node. The node then logs the refusal only if a member has the address `from`.
 */
export const refuse = (
  sealing: Sealing,
  reason: keyof typeof explanations,
  from: Address,
  { detail, mayBeScan = false }: { readonly detail?: string; readonly mayBeScan?: boolean } = {}
): undefined => {
  const source = detail === undefined ? from : `${from} (${detail})`
  sealing.onRefusal?.(reason, `refused traffic from ${source}: ${explanations[reason]}`, mayBeScan ? from : undefined)
}

/** Counts a refused datagram without a warning, because the datagram may only have been late. */
export const refuseQuietly = (sealing: Sealing, reason: keyof typeof explanations): void => {
  sealing.onRefusal?.(reason, undefined)
}
