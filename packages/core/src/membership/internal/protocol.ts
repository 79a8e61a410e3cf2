/** The parts that the definitions of all membership protocols share. */
import type { DirectoryProtocol } from "../../node/directory.ts"
import type * as Bus from "./bus/messages.ts"
import type * as Phi from "./heartbeat/messages.ts"
import type * as Swim from "./swim/messages.ts"

/** A message of any membership protocol. */
export type Message = Swim.Message | Phi.Message | Bus.Message

/**
 * Tells the node how to treat a membership protocol. The protocol gets messages from any sender (`accepts`), and the
 * node ends if the protocol fails for good (`isEssential`). A `VerifyRequest` may go to an address from which nothing
 * has arrived (`challenges`).
 */
export const membershipTraffic = {
  accepts: "Anyone",
  isEssential: true,
  // The node may drop repeated copies of these messages. `Fail` is not in the list: ClusterBus ignores a `Fail` from an
  // unknown sender, so a later copy can still have an effect.
  idempotent: ["Alive", "Suspect", "Dead", "Left"],
  // No updates are piggybacked on these messages. They verify updates that the peer has just sent, so the peer knows
  // these updates. Each update is gossiped only a limited number of times, and sending it back would waste one of them.
  alone: ["VerifyRequest", "VerifyResponse"],
  challenges: ["VerifyRequest"]
} as const satisfies Partial<DirectoryProtocol<Message, never>>
