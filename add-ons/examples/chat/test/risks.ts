/**
 * The data that the cluster may lose. A write survives as long as one node that has it survives. So it is at risk only
 * if no running node has it when a process ends without a handoff.
 */

/** The end of a process without a handoff, and the data that no running node had then. */
export interface Risk {
  readonly node: string
  readonly isCrash: boolean
  /** Maps each room to the node that wrote its subject. */
  readonly rooms: Map<string, string>
  readonly visits: number
}

export class Risks {
  /** The time of the last risk. */
  lastAt = -Infinity
  /** Nodes whose disks have failed or were lost. */
  readonly badDisks = new Set<string>()
  readonly #open = new Set<Risk>()

  add(risk: Risk, now: number): void {
    this.#open.add(risk)
    this.lastAt = now
  }

  /** A node is back. Its disk must have all its data after a stop, and its own writes after a crash. */
  restarted(node: string): void {
    if (this.badDisks.has(node)) return
    for (const risk of this.#open) {
      if (risk.node !== node) continue
      if (!risk.isCrash) this.#open.delete(risk)
      for (const [room, writer] of risk.rooms) if (writer === node) risk.rooms.delete(room)
    }
  }

  hasRoom(room: string): boolean {
    return [...this.#open].some(({ rooms }) => rooms.has(room))
  }

  get visits(): number {
    return [...this.#open].reduce((sum, { visits }) => sum + visits, 0)
  }
}
