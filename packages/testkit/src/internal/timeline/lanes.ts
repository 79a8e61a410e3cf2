/** Collects the lanes of a timeline: one for each node, with the periods in which it has run or was paused. */
import type { Address } from "@effect-gossip/core/Address"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import type { Timeline } from "../../Timeline.ts"
import type { Lane } from "./model.ts"
import { printable, round, shorten } from "./text.ts"

const maxUnknownAddresses = 6

/** In `lives` and `pauses`, a time that has not come yet is `Infinity`. */
interface MutableLane {
  readonly name: string
  address: string
  readonly isUnknown: boolean
  readonly lives: Array<{ from: number; to: number; leaves: number }>
  readonly pauses: Array<[from: number, to: number]>
  /** Time at which the node last sent or received a message. */
  lastMessageAt: number
}

const endPause = (lane: MutableLane, at: number): void => {
  const pause = lane.pauses.at(-1)
  if (pause?.[1] === Infinity) pause[1] = at
}

const endProcess = (lane: MutableLane, at: number): void => {
  const life = lane.lives.at(-1)
  // No event reports the end of a process that leaves the cluster, so use the time of its last message in that case.
  if (life?.to === Infinity) life.to = Math.min(at, Math.max(life.leaves, lane.lastMessageAt))
  endPause(lane, at)
}

const startProcess = (lane: MutableLane, at: number): void => {
  endProcess(lane, at)
  lane.lives.push({ from: at, to: Infinity, leaves: Infinity })
}

/** The methods refer to a lane by its index. */
export class Lanes {
  readonly #lanes: Array<MutableLane> = []
  readonly #laneOfName = new Map<string, number>()
  readonly #laneOfAddress = new Map<string, number>()
  #unknownAddresses = 0

  constructor(timeline: Timeline) {
    for (const node of timeline.nodes) {
      const index = this.#addLane(shorten(node.name), node.address, false)
      this.#laneOfName.set(node.name, index)
      this.#laneOfAddress.set(node.address, index)
    }
    // a node without a start event is drawn as if it was always running
    const started = new Set<string>()
    for (const event of timeline.events) {
      if (event._tag !== "NodeStarted") continue
      started.add(event.node)
      // Add a lane if the node is not in `timeline.nodes`, because it has joined later.
      const lane = this.#laneOfName.getOrInsertComputed(
        event.node,
        () => this.#addLane(shorten(event.node), event.address, false)
      )
      this.#laneOfAddress.set(event.address, lane)
      if (event.id !== undefined && !this.#laneOfName.has(event.id)) this.#laneOfName.set(event.id, lane)
      if (event.startCount === 1 && event.advertised !== undefined) this.#lanes[lane]!.address = event.advertised
    }
    for (const node of timeline.nodes) {
      if (!started.has(node.name)) startProcess(this.#lanes[this.laneOf(node.name)!]!, 0)
    }
  }

  /** Returns the lane of the node with this name or id. */
  laneOf(name: string): number | undefined {
    return this.#laneOfName.get(name)
  }

  /** Returns the lane of an address. Only the first few unknown addresses get a lane. */
  getOrAddLane(address: Address): number | undefined {
    const known = this.#laneOfAddress.get(address)
    if (known !== undefined || this.#unknownAddresses >= maxUnknownAddresses) return known
    this.#unknownAddresses++
    const lane = this.#addLane(shorten(address), address, true)
    this.#laneOfAddress.set(address, lane)
    return lane
  }

  /** Replaces the addresses in a network note with node names. */
  withNames(text: string): string {
    return text.split(" ").map((word) => {
      const lane = this.#laneOfAddress.get(word)
      return lane === undefined ? word : this.#lanes[lane]!.name
    }).join(" ")
  }

  recordMessage(index: number, at: number): void {
    const lane = this.#lanes[index]!
    lane.lastMessageAt = Math.max(lane.lastMessageAt, at)
  }

  /** Records a change of a node's process, and ignores all other events. */
  record(event: SimulationEvent): void {
    const index = "node" in event ? this.laneOf(event.node) : undefined
    if (index === undefined) return
    const lane = this.#lanes[index]!
    const at = round(event.at)
    switch (event._tag) {
      case "NodeStarted":
        return startProcess(lane, at)
      case "NodeStopped": {
        const life = lane.lives.at(-1)
        if (life !== undefined) life.leaves = at
        return
      }
      case "NodeCrashed":
        return endProcess(lane, at)
      case "NodePaused":
        lane.pauses.push([at, Infinity])
        return
      case "NodeResumed":
        return endPause(lane, at)
    }
  }

  /** Ends all processes and pauses at the end of the run, and returns the lanes. */
  finish(end: number): ReadonlyArray<Lane> {
    for (const lane of this.#lanes) endProcess(lane, end)
    return this.#lanes.map(({ address, isUnknown, lives, name, pauses }) => ({
      name,
      address,
      isUnknown,
      lives: lives.map(({ from, leaves, to }) => ({ from, to, leaves: Math.min(leaves, to) })),
      pauses: pauses.map(([from, to]) => [from, Math.min(to, end)] as const)
    }))
  }

  #addLane(name: string, address: string, isUnknown: boolean): number {
    this.#lanes.push({ name, address: printable(address), isUnknown, lives: [], pauses: [], lastMessageAt: 0 })
    return this.#lanes.length - 1
  }
}
