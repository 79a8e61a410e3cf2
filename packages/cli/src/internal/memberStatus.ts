/** Shows the status of a member. Each status has its own symbol, so that the output is also readable without colour. */
import type * as Status from "@effect-gossip/core/Status"
import type { Screen } from "./layout.ts"

export type MemberStatus = Status.Document["members"][number]["status"]

export const isLive = (status: MemberStatus): boolean => status === "Alive" || status === "Suspect"

const looks = {
  Alive: { style: "green", symbol: "●" },
  Suspect: { style: "yellow", symbol: "?" },
  Dead: { style: "red", symbol: "✗" },
  Left: { style: "dim", symbol: "○" },
  Unknown: { style: "red", symbol: "·" }
} as const

/** How one node sees a member. `Unknown` means that the node does not list the member at all. */
export type Seen = keyof typeof looks

export const statuses = Object.keys(looks) as ReadonlyArray<Seen>

export const sign = ({ paint }: Screen, status: Seen): string => paint(looks[status].style, looks[status].symbol)

export const label = (screen: Screen, status: Seen): string => `${sign(screen, status)} ${status.toLowerCase()}`
