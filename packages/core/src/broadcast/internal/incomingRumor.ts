/**
 * Decides what a node does with a rumor that has arrived from a peer. It does not matter whether the rumor has come in
 * a datagram or over a connection. `machine.ts` collects the facts, and carries the decision out:
 *
 * | outcome           | the node                                                                                      |
 * | ----------------- | --------------------------------------------------------------------------------------------- |
 * | `Duplicate`       | counts it. If it is a push, and the node still has the payload, the node tells the strategy   |
 * | `WrongHash`       | drops it. A request for this id stays open, so that another peer can answer it                |
 * | `TooOld`          | drops it                                                                                      |
 * | `TooLarge`        | drops it, and remembers the id, so that it does not request the rumor again                   |
 * | `UnknownStrategy` | accepts it, and counts the problem. Only anti-entropy passes it on                            |
 * | `Keep`            | accepts it. Only anti-entropy passes it on                                                    |
 * | `Spread`          | accepts it, and then gives it to its strategy, which chooses the peers that get it            |
 *
 * Each outcome but `WrongHash` ends this node's request for the rumor, if there is one.
 *
 * A payload that is too large and arrives in chunks never gets here, because `pull/bulkPull.ts` refuses its first
 * chunk. So the node does not remember the id of such a rumor.
 *
 * To _accept_ a rumor, the node first stores it for its peers, which can evict the oldest rumors. If the rumor is a
 * batch of a `Topic`, the upper layer then gets it, and decides itself who needs it. After the step, a subscriber of
 * `Broadcast` gets the rumor, unless it was published before this node started.
 *
 * @pure
 */

export type Outcome = "Duplicate" | "WrongHash" | "TooOld" | "TooLarge" | "UnknownStrategy" | "Keep" | "Spread"

/** The facts that the node knows when the rumor arrives, before it changes anything. */
export interface Facts {
  /** Whether the node remembers the id, even if it no longer has the payload. */
  readonly isKnown: boolean
  /** Whether the payload exceeds `maxPayloadSize`. */
  readonly isTooLarge: boolean
  /**
   * Whether the payload is so large that the id must be its hash, and the id is not. Hashing is expensive, so the node
   * leaves this false for a rumor that is known or too large.
   */
  readonly hasWrongHash: boolean
  /** Whether the rumor is so old that the node may have forgotten its id (`seenRumors.ts`). */
  readonly isTooOld: boolean
  /** Whether the node has a strategy of the kind that the origin has chosen. */
  readonly hasStrategy: boolean
  /** Whether the rumor is older than any that this new node would fetch by anti-entropy. */
  readonly isFromBeforeStart: boolean
  /** Whether anti-entropy or the answer to a nack has brought the rumor, and no strategy has announced it. */
  readonly isRepair: boolean
  /** Whether the rumor spreads by zones, and the peer is not in this node's zone. It is checked only for a repair. */
  readonly isFromOtherZone: boolean
}

/** The first rule that applies decides. */
export const decideRumor = (facts: Facts): Outcome => {
  // 1. A node delivers each rumor only once.
  if (facts.isKnown) return "Duplicate"

  // 2. A damaged or forged payload says nothing about the real rumor with this id.
  if (facts.hasWrongHash) return "WrongHash"

  // 3. The node cannot tell whether it has already delivered this rumor.
  if (facts.isTooOld) return "TooOld"

  // 4. The origin has a higher limit than this node.
  if (facts.isTooLarge) return "TooLarge"

  // 5. The node cannot relay the rumor, but its subscribers and its peers may still need it.
  if (!facts.hasStrategy) return "UnknownStrategy"

  // 6. This node has got the rumor only because a leaving node has handed it off. Spreading it would not help: other
  // new nodes would fetch it without ever delivering it, and older nodes that lack it get it by anti-entropy.
  if (facts.isFromBeforeStart) return "Keep"

  // 7. Most nodes already have a rumor that comes as a repair. But if it comes from another zone, this node's whole
  // zone may lack it.
  if (facts.isRepair && !facts.isFromOtherZone) return "Keep"

  return "Spread"
}
