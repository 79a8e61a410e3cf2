/**
 * Chooses what the node reports about a datagram that `envelopes.ts` has refused. Nothing here decides what the node
 * accepts, so an audit of the protection against replays can skip this file. `envelopes.ts` defines the terms.
 */
import { type Opened, type Times, tolerance } from "./envelopes.ts"

/**
 * The likely reason why an envelope is `StaleClock`.
 *
 * - `Copy`: the node has already accepted this envelope, or much later ones. The cause is also `Copy` if the node knows
 *   the sender's clock, and the envelope was sealed before this process started.
 * - `Clock`: a delay cannot explain the timestamp. It is in the future, or it is before the start of this process while
 *   the node does not know the sender's clock yet.
 * - `Delay`: the envelope may only have waited, for example in the socket of a frozen process. The sender's clock may
 *   also be behind, which only a proof can show.
 */
export type StaleCause = "Copy" | "Clock" | "Delay"

/** Explains an envelope for which `admit` has just returned `StaleClock`. */
export const causeOfStale = (
  { series: { offset, window }, timestamp }: Opened,
  { completeSince, now, wallClock }: Times
): StaleCause => {
  if (window.refuses(timestamp)) return "Copy"
  const sealedAt = timestamp - (offset ?? wallClock - now)
  if (sealedAt < completeSince) return offset === undefined ? "Clock" : "Copy"
  return timestamp - wallClock > tolerance ? "Clock" : "Delay"
}

/**
 * Returns whether an envelope may be older than this node's records of accepted envelopes. The node has no record of
 * such an envelope, so nothing shows that it is a copy.
 */
export const isBeforeRecords = ({ series, timestamp }: Opened): boolean => timestamp < series.notBefore

/** Returns whether a proof that `prove` has just accepted shows that the two wall clocks differ by more than 30 s. */
export const provesWrongClock = ({ timestamp }: Opened, { wallClock }: Times): boolean =>
  Math.abs(timestamp - wallClock) > tolerance

/**
 * Takes an envelope that has waited for a proof, and that `admit` has then refused. Returns whether the reason is
 * only that the envelope or the proof took long to arrive. Such an envelope seems to have been sent after this process
 * started, so the caller does not warn of a replay.
 */
export const isLate = (
  { series: { notBefore, offset }, timestamp }: Opened,
  { completeSince, now }: Times
): boolean => {
  if (offset === undefined || timestamp - offset < completeSince) return false
  return timestamp < notBefore || now - (timestamp - offset) > tolerance
}
