/** The parts that the definitions of all membership protocols share. */
import type { DirectoryProtocol } from "../../node/directory.ts"
import type * as Bus from "./bus/messages.ts"
import type * as Phi from "./heartbeat/messages.ts"
import type * as Swim from "./swim/messages.ts"

/** A message of any membership protocol. */
export type Message = Swim.Message | Phi.Message | Bus.Message

/** Tells the node how to treat the messages of a membership protocol. `DirectoryProtocol` describes the fields. */
export const membershipTraffic = {
  accepts: "Anyone",
  isEssential: true,
  // The node may drop repeated copies of these messages. `Fail` is not in the list: ClusterBus ignores a `Fail` from an
  // unknown sender, so a later copy can still have an effect.
  idempotent: ["Alive", "Suspect", "Dead", "Left"],
  // No updates are piggybacked on these messages. The peer has just sent the same updates to this node, and each copy
  // that goes back would count against the retransmit limit.
  alone: ["VerifyRequest", "VerifyResponse"],
  challenges: ["VerifyRequest"]
} as const satisfies Partial<DirectoryProtocol<Message, never>>
