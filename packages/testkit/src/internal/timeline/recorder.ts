/** Records the events of a run for its timeline, in a limited amount of memory. */
import { RingBuffer } from "@effect-gossip/core/internal/testing"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import type { Timeline } from "../../Timeline.ts"

/** Keeps the events of a run. */
export interface Recorder {
  /** Adds an event. Payloads are copied. */
  readonly record: (event: SimulationEvent) => void
  /** Returns the number of events that were dropped. */
  readonly dropped: () => number
  /** Returns the timeline. */
  readonly timeline: (run: Omit<Timeline, "events" | "truncated">) => Timeline
}

/** Options of {@link recorder}. */
export interface RecorderOptions {
  /** Maximum number of events, 1 or more. Default: 50,000. */
  readonly capacity?: number | undefined
  /** Maximum size of all datagrams, in bytes. Default: 16 MiB. */
  readonly maxBytes?: number | undefined
}

/** Defaults of {@link RecorderOptions}. */
const defaults: { readonly capacity: number; readonly maxBytes: number } = {
  capacity: 50_000,
  maxBytes: 16 * 1024 * 1024
}

/**
 * Makes a recorder.
 *
 * A full recorder drops the oldest messages first, then the oldest actions and log lines, and then the other events.
 */
export const recorder = (options?: RecorderOptions): Recorder => {
  const capacity = Math.max(1, Math.floor(options?.capacity ?? defaults.capacity))
  const maxBytes = Math.max(0, options?.maxBytes ?? defaults.maxBytes)
  const traffic = new RingBuffer<Recorded>()
  const actions = new RingBuffer<Recorded>()
  const nodeEvents = new RingBuffer<Recorded>()
  let order = 0
  let bytes = 0
  let dropped = 0
  const isOver = () => traffic.size + actions.size + nodeEvents.size > capacity || bytes > maxBytes
  const drop = (): void => {
    const oldest = traffic.shift() ?? actions.shift() ?? nodeEvents.shift()
    if (oldest !== undefined) bytes -= sizeOf(oldest.event)
    dropped++
  }
  const ringOf = (event: SimulationEvent) => {
    if (isTraffic(event)) return traffic
    return event._tag.startsWith("Action") || event._tag === "Logged" ? actions : nodeEvents
  }
  return {
    record: (event) => {
      bytes += sizeOf(event)
      // copy the payload, because the receiver may change it
      const kept = "payload" in event ? { ...event, payload: event.payload.slice() } : event
      ringOf(event).push({ order: order++, event: kept })
      while (isOver()) drop()
    },
    dropped: () => dropped,
    timeline: (run) => {
      const events = [...traffic.toArray(), ...actions.toArray(), ...nodeEvents.toArray()]
        .sort((a, b) => a.order - b.order)
        .map(({ event }) => event)
      return { ...run, events, truncated: dropped }
    }
  }
}

export const isTraffic = ({ _tag }: SimulationEvent): boolean =>
  _tag.startsWith("Datagram") || _tag.startsWith("Connection")

const sizeOf = (event: SimulationEvent): number => "payload" in event ? event.payload.length : 0

interface Recorded {
  readonly order: number
  readonly event: SimulationEvent
}
