/** Compares what the nodes of a trial report about each other with what has really happened. */
import type { SimulationEvent } from "@effect-gossip/testkit/SimulationEvent"

/** Event counts, split by whether a healthy node or a paused node reported the event. */
export interface Counts {
  readonly byHealthy: number
  readonly byPaused: number
}

/** Number of events about healthy nodes and about paused nodes. */
export interface FalsePositives {
  readonly aboutHealthy: Counts
  readonly aboutPaused: Counts
}

type MemberChanged = Extract<SimulationEvent, { readonly _tag: "MemberChanged" }>

/** The virtual times at which the other nodes noticed that a node had stopped. */
export interface Outage {
  suspectedAt: number | undefined
  firstAt: number | undefined
  readonly declaredDeadBy: Map<string, number>
}

/** Knows which nodes have stopped, and classifies the reports of the other nodes. */
export class Observer {
  readonly #pairs: number
  readonly #paused: ReadonlySet<string>
  /**
   * The live members that each node knows. The next two maps contain, for each member, the nodes that suspect it and
   * those that have declared it dead.
   */
  readonly #live = new Map<string, Set<string>>()
  readonly #suspectedBy = new Map<string, Set<string>>()
  readonly #declaredDeadBy = new Map<string, Set<string>>()
  readonly #outages = new Map<string, Outage>()
  /** For each restarted node, the first incarnation of its current process. */
  readonly #firstIncarnations = new Map<string, number>()
  readonly #verdicts = new Set<string>()
  #knownPairs = 0
  /** The time at which each node first knew all others. */
  joinedAt: number | null = null
  /** False positives count only while this is true. */
  isCounting = false
  readonly falsePositives = noFalsePositives()
  readonly falseVerdicts = noFalsePositives()

  constructor(nodes: number, paused: ReadonlySet<string>) {
    this.#pairs = nodes * (nodes - 1)
    this.#paused = paused
  }

  knows(node: string, member: string): boolean {
    return this.#live.get(node)?.has(member) === true
  }

  /** Returns whether any node suspects the member or has declared it dead. */
  isAccused(member: string): boolean {
    return (this.#declaredDeadBy.get(member)?.size ?? 0) > 0 || (this.#suspectedBy.get(member)?.size ?? 0) > 0
  }

  /** Records that a node has stopped. */
  recordCrash(node: string): Outage {
    const outage: Outage = { suspectedAt: undefined, firstAt: undefined, declaredDeadBy: new Map() }
    this.#outages.set(node, outage)
    this.#live.delete(node)
    for (const observers of this.#declaredDeadBy.values()) observers.delete(node)
    for (const observers of this.#suspectedBy.values()) observers.delete(node)
    return outage
  }

  /** Records that a node has restarted. */
  recordRestart(node: string, incarnation: number): void {
    this.#outages.delete(node)
    this.#firstIncarnations.set(node, incarnation)
  }

  recordChange({ at, change, incarnation, member, node }: MemberChanged & { readonly at: number }): void {
    // ignore late events from a stopped process
    if (this.#outages.has(node) || member === node) return
    const live = entry(this.#live, node)
    const declaredDeadBy = entry(this.#declaredDeadBy, member)
    const suspectedBy = entry(this.#suspectedBy, member)
    switch (change) {
      case "Joined":
      case "Refuted":
      case "Updated":
        declaredDeadBy.delete(node)
        suspectedBy.delete(node)
        if (live.has(member)) return
        live.add(member)
        this.#knownPairs++
        if (this.#knownPairs === this.#pairs) this.joinedAt ??= at
        return
      case "Suspected": {
        suspectedBy.add(node)
        const outage = this.#outages.get(member)
        if (outage !== undefined) outage.suspectedAt ??= at
        return
      }
      case "Died": {
        suspectedBy.delete(node)
        if (live.has(member)) this.#knownPairs--
        live.delete(member)
        const outage = this.#outages.get(member)
        if (outage !== undefined) {
          outage.suspectedAt ??= at
          outage.firstAt ??= at
          if (!outage.declaredDeadBy.has(node)) outage.declaredDeadBy.set(node, at)
          return
        }
        // ignore reports about an earlier process of the node
        if ((incarnation ?? 0) < (this.#firstIncarnations.get(member) ?? 0)) return
        declaredDeadBy.add(node)
        if (this.isCounting) this.#countFalsePositive(node, member, incarnation)
      }
    }
  }

  #countFalsePositive(node: string, member: string, incarnation: MemberChanged["incarnation"]): void {
    const about = this.#paused.has(member) ? "aboutPaused" : "aboutHealthy"
    const by = this.#paused.has(node) ? "byPaused" : "byHealthy"
    this.falsePositives[about][by]++
    const verdict = `${member} ${incarnation}`
    if (this.#verdicts.has(verdict)) return
    this.#verdicts.add(verdict)
    this.falseVerdicts[about][by]++
  }
}

const noFalsePositives = () => ({
  aboutHealthy: { byHealthy: 0, byPaused: 0 },
  aboutPaused: { byHealthy: 0, byPaused: 0 }
})

const entry = <A>(map: Map<string, Set<A>>, key: string): Set<A> => {
  const set = map.get(key) ?? new Set<A>()
  map.set(key, set)
  return set
}
