/**
 * Counts a node's events in plain number fields, for speed. The metrics read the numbers only when they are exported.
 */
import type * as Context from "effect/Context"
import { constVoid } from "effect/Function"
import * as Metric from "effect/Metric"
import * as GossipMetrics from "../../internal/reporting/metrics.ts"

export type Attributes = { readonly [name: string]: string }

/** The value of a single counter. */
export interface Cell {
  count: number
}

const keyOf = ({ id }: { readonly id: string }, attributes: Attributes): string =>
  `${id} ${Object.entries(attributes).sort().join(" ")}`

export class Counters {
  readonly #context: Context.Context<never>
  readonly #attributes: Attributes
  readonly #cells = new Map<string, Cell>()
  readonly #drops = new Map<string, Cell>()
  /** The latest registration of each series. */
  readonly #registrations = new Map<string, Metric.Registration>()

  // these counters are direct fields to avoid a map lookup for every datagram
  readonly datagramsIn: Cell
  readonly datagramsOut: Cell
  readonly datagramBytesIn: Cell
  readonly datagramBytesOut: Cell
  readonly duplicates: Cell
  readonly #messages = { in: new Map<string, Cell>(), out: new Map<string, Cell>() }

  constructor(context: Context.Context<never>, attributes: Attributes) {
    this.#context = context
    this.#attributes = attributes
    this.datagramsIn = this.#register(GossipMetrics.datagrams, { direction: "in" })
    this.datagramsOut = this.#register(GossipMetrics.datagrams, { direction: "out" })
    this.datagramBytesIn = this.#register(GossipMetrics.datagramBytes, { direction: "in" })
    this.datagramBytesOut = this.#register(GossipMetrics.datagramBytes, { direction: "out" })
    this.duplicates = this.#register(GossipMetrics.duplicates, {})
  }

  /** Counts a message. */
  message(kind: string, direction: "in" | "out"): void {
    const cells = this.#messages[direction]
    const cell = cells.getOrInsertComputed(kind, () => this.#register(GossipMetrics.messages, { kind, direction }))
    cell.count++
  }

  /** Counts a dropped message. */
  drop(reason: string): void {
    const cell = this.#drops.getOrInsertComputed(reason, () => this.cell(GossipMetrics.drops, { reason }))
    cell.count++
  }

  /** Returns the value of the counter with these attributes. All users of the counter share it. */
  cell(metric: Metric.Counter<number>, attributes: Attributes): Cell {
    return this.#cells.getOrInsertComputed(keyOf(metric, attributes), () => this.#register(metric, attributes))
  }

  /** Registers a gauge that reads its value when metrics are exported. */
  gauge(metric: Metric.Gauge<number>, attributes: Attributes, read: () => number): void {
    this.#export(metric, attributes, () => ({ value: read() }))
  }

  /** Registers a counter that reads its value when metrics are exported. */
  counter(metric: Metric.Counter<number>, attributes: Attributes, read: () => number): void {
    this.#export(metric, attributes, () => ({ count: read(), incremental: true }))
  }

  #export<State>(metric: Metric.Metric<number, State>, attributes: Attributes, get: () => State): void {
    const named = Metric.withAttributes(metric, { ...this.#attributes, ...attributes })
    const hooks = { get, update: constVoid, modify: constVoid }
    this.#registrations.set(keyOf(metric, attributes), Metric.registerUnsafe(named, this.#context, hooks))
  }

  /** Removes all metrics of this node. */
  remove(): void {
    for (const registration of this.#registrations.values()) registration.remove()
  }

  #register(metric: Metric.Counter<number>, attributes: Attributes): Cell {
    const cell: Cell = { count: 0 }
    this.counter(metric, attributes, () => cell.count)
    return cell
  }
}
