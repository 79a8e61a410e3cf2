/** The record of one simulated run: the actions of the users, and the content of their pages. */
import type { Simulation } from "@effect-gossip/testkit"
import type { Chat, Visits } from "../chat.ts"
import type { Message, Said } from "../model.ts"
import { Risks } from "./risks.ts"

export type Sim = Simulation.Simulation<Chat | Visits>

export const lobby = "lobby"
export const welcome = "Welcome to the lobby"

/** A browser tab that shows the lobby. */
export interface Tab {
  readonly node: string
  readonly user: string
  readonly openedAt: number
  /** The typing signals and whispers. */
  readonly lines: Array<string>
  /** The messages of the room, including those that the tab got before it reconnected. */
  readonly messages: Array<Said & { readonly cursor: string }>
  hasMissed?: boolean
  host?: string | undefined
  subject?: string
  users?: ReadonlyArray<string>
  visits?: number
  chimedAt?: number
}

/** A typing signal or a whisper that the chat has acknowledged. Each text is unique. */
export interface Line {
  readonly text: string
  readonly at: number
  /** The sender's tab, which stays open until its process ends. */
  readonly from: Tab
  readonly to?: Tab
}

/** A message that a user has sent. Its text is unique. */
export interface Sent {
  readonly message: Message
  /** The time of the first attempt. */
  readonly at: number
  /** The time of the first acknowledgement. */
  acceptedAt?: number
}

export class History {
  /** The open tabs. */
  readonly tabs = new Set<Tab>()
  /** The tab that was opened last. It may be closed. */
  newestTab: Tab | undefined
  readonly lines: Array<Line> = []
  /** The messages, by their text. */
  readonly sent = new Map<string, Sent>()
  /** The text that any tab has first seen at each place of the room. */
  readonly order: Array<string> = []
  /** The acknowledged subject of each room, and the node that wrote it. */
  readonly subjects = new Map<string, { readonly subject: string; readonly node: string }>()
  readonly visits = { tried: 0, acknowledged: 0 }
  /** Errors that no fault explains. */
  readonly errors: Array<string> = []
  /** Running nodes that have finished their first sync. */
  readonly synced = new Set<string>()
  readonly risks = new Risks()
  /** The last time at which a fault was active, or at which the nodes had not agreed since a fault. */
  troubledAt = -Infinity
  /** The end of the last fault in which the DNS tells a node that it is its only seed. */
  misledUntil = -Infinity
  /** The time at which the users have stopped acting. */
  overAt = Infinity

  get isOver(): boolean {
    return this.overAt !== Infinity
  }
}

const histories = new WeakMap<Sim, History>()

export const historyOf = (sim: Sim): History => {
  if (!histories.has(sim)) histories.set(sim, new History())
  return histories.get(sim)!
}
