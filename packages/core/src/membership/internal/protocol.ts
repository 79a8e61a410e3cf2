/** The parts that the definitions of all membership protocols share. */
import type { DirectoryProtocol } from "../../node/directory.ts"
import type * as Bus from "./bus/messages.ts"
import type * as Phi from "./heartbeat/messages.ts"
import type * as Swim from "./swim/messages.ts"

/** A message of any membership protocol. */
export type Message = Swim.Message | Phi.Message | Bus.Message

export const membershipTraffic = {
  accepts: "Anyone",
  isEssential: true,
  // ClusterBus ignores a `Fail` from an unknown sender, so a later copy of that message can still have an effect
  idempotent: ["Alive", "Suspect", "Dead", "Left"],
  // the peer has just sent the same updates, and each copy would count against the retransmit limit
  alone: ["VerifyRequest", "VerifyResponse"],
  challenges: ["VerifyRequest"]
} as const satisfies Partial<DirectoryProtocol<Message, never>>
