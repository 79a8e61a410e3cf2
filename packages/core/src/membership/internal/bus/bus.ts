/** State and operations that the parts of ClusterBus share. */
import type { Address } from "../../../Address.ts"
import type { MembershipState } from "../membershipState.ts"
import type { Message } from "../protocol.ts"
import type { Entry } from "../table/memberTable.ts"
import { updatesOf } from "../table/memberUpdate.ts"
import type { UpdateRules } from "../table/updateRules.ts"
import type { BusSettings } from "./settings.ts"

export class Bus {
  readonly state: MembershipState
  readonly rules: UpdateRules
  readonly settings: BusSettings

  constructor(state: MembershipState, rules: UpdateRules, settings: BusSettings) {
    this.state = state
    this.rules = rules
    this.settings = settings
  }

  /** Sends a message to all live members, as Redis does. */
  broadcast(message: Message): void {
    const { context, self, table } = this.state
    for (const entry of table.live) if (entry !== self) context.send(entry.state.address, message)
  }

  /** Sends a member's state to a node that may not know it yet: a death, a leave, or a newer incarnation. */
  sendState(entry: Entry, to: Address): void {
    const { context } = this.state
    const [update] = updatesOf(entry, this.state)
    if (update?._tag === "Dead") context.send(to, { _tag: "Fail", update })
    else if (update?._tag === "Alive" || update?._tag === "Left") context.send(to, update)
  }
}
