/** The application that the order search runs on each node, and the record of what happens in one run. */
import type { Fault } from "@effect-gossip/testkit/Fault"
import type { SimulationEvent } from "@effect-gossip/testkit/SimulationEvent"
import { Effect, Layer, Random, Schema, Semaphore, Stream } from "effect"
import * as Topic from "../../../src/topic/Topic.ts"

class News extends Topic.Service<News>()("News", {
  payload: Schema.Struct({ process: Schema.Int, index: Schema.Int, padding: Schema.String })
}) {}

const channels = ["", "room"]

/** All times are in milliseconds since the start of the run. They are `Infinity` until the event has happened. */
export interface Period {
  readonly from: number
  to: number
}

/** The period of a process ends when the process crashes, or begins to stop. */
export interface Process extends Period {
  readonly id: number
  readonly node: string
  hasCrashed: boolean
  /** The times of the accepted messages of each channel. */
  readonly published: ReadonlyArray<Array<number>>
}

export interface Subscriber {
  readonly process: Process
  readonly channel: number
  readonly since: number
  readonly log: Array<typeof News.payloadSchema.Type | { readonly gapAt: number }>
}

export interface Traffic {
  /** The number of floods. A flood starts batches, connections and acknowledgements. */
  readonly floods: number
  /** The longest time for which a process publishes. */
  readonly duration: number
  /** The longest pause between two bursts of a process. */
  readonly pause: number
}

export const pause = (most: number) => Effect.flatMap(Random.nextIntBetween(0, most), Effect.sleep)

export class History {
  readonly processes: Array<Process> = []
  readonly subscribers: Array<Subscriber> = []
  readonly faults = new Map<number, Period & { readonly fault: Fault }>()
  readonly memberChanges: Array<Extract<SimulationEvent, { _tag: "MemberChanged" }>> = []
  readonly floodTimes: Array<number> = []
  readonly #traffic: Traffic
  readonly #publishers = new Map<Process, Effect.Effect<void>>()
  now = () => 0
  isOver = false
  /** Whether a slow node counts as out of reach, which allows some losses. */
  doesSlownessExcuse = true

  constructor(traffic: Traffic) {
    this.#traffic = traffic
  }

  record(event: SimulationEvent): void {
    if (event._tag === "MemberChanged") this.memberChanges.push(event)
    if (event._tag === "FaultBegan") this.faults.set(event.id, { fault: event.fault, from: event.at, to: Infinity })
    if (event._tag === "FaultEnded") this.faults.get(event.id)!.to = event.at
    if (event._tag === "NodeStopped" || event._tag === "NodeCrashed") {
      const process = this.#processAt(event.node)
      process.to = Math.min(process.to, event.at)
      process.hasCrashed = event._tag === "NodeCrashed"
    }
  }

  #processAt(node: string): Process {
    return this.processes.findLast((process) => process.node === node)!
  }

  /** Publishes a few additional messages. Run this effect on the node. */
  publish(node: string): Effect.Effect<void> {
    return Effect.suspend(() => this.#publishers.get(this.#processAt(node))!)
  }

  /** Each process follows both channels from its start, and adds a further subscriber at a later moment. */
  layer(node: string) {
    return Layer.effectDiscard(Effect.gen({ self: this }, function*() {
      const id = this.processes.length
      const published = channels.map(() => [])
      const process: Process = { id, node, from: this.now(), to: Infinity, hasCrashed: false, published }
      this.processes.push(process)
      for (const channel of channels.keys()) yield* this.#subscribe(process, channel)
      yield* Effect.forkScoped(Effect.andThen(pause(15_000), this.#subscribe(process, 1)))
      // Only one burst runs at a time, because concurrent messages have no order.
      const lock = yield* Semaphore.make(1)
      const burst = this.#burst(process).pipe(Effect.provideService(News, yield* News), Effect.orDie, lock.withPermit)
      this.#publishers.set(process, burst)
      // a publisher that falls silent can lose its last message
      const end = this.now() + (yield* Random.nextIntBetween(3000, this.#traffic.duration))
      const round = Effect.andThen(burst, pause(this.#traffic.pause))
      yield* Effect.forkScoped(Effect.repeat(round, { until: () => this.isOver || this.now() > end }))
    })).pipe(Layer.provide(News.layer))
  }

  #subscribe(process: Process, channel: number) {
    return Effect.gen({ self: this }, function*() {
      const log: Subscriber["log"] = []
      const onGap = () => Effect.sync(() => log.push({ gapAt: this.now() }))
      const messages = yield* (yield* News).channel(channels[channel]!).subscribe({ onGap })
      this.subscribers.push({ process, channel, since: this.now(), log })
      yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) => Effect.sync(() => log.push(payload))))
    })
  }

  #burst({ id, published }: Process) {
    return Effect.gen({ self: this }, function*() {
      const isFlood = this.floodTimes.length < this.#traffic.floods && (yield* Random.next) < 0.1
      if (isFlood) this.floodTimes.push(this.now())
      for (let left = isFlood ? 60 : yield* Random.nextIntBetween(1, 3); left > 0; left--) {
        const channel = (yield* Random.nextBoolean) ? 0 : 1
        const padding = "x".repeat(isFlood ? 10_000 : (yield* Random.next) < 0.05 ? 3000 : 0)
        const times = published[channel]!
        const calledAt = this.now()
        yield* (yield* News).channel(channels[channel]!).publish({ process: id, index: times.length, padding })
        times.push(calledAt)
      }
    })
  }
}
