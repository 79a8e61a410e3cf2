import type { Broadcast, BroadcastError } from "@effect-gossip/core/Broadcast"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Topic from "@effect-gossip/core/Topic"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import type * as Conformance from "../../support/conformance.ts"
import type { Bounds } from "./options.ts"

const topic = "testkit/News"

/** A topic whose messages are numbered. It has no order, which would hide the duplicates and losses of a strategy. */
export class News extends Topic.Service<News>()(topic, {
  payload: Schema.Struct({ n: Schema.Int, body: Schema.optionalKey(Schema.Uint8Array) }),
  ordered: false
}) {}

/** A topic with the same name as `News`, but with a different schema. */
export class OtherNews extends Topic.Service<OtherNews>()(topic, {
  payload: Schema.Struct({ n: Schema.String })
}) {}

/** A received message. */
export interface Told extends Topic.Message<typeof News.payloadSchema.Type> {
  /** Time of arrival, in milliseconds. */
  readonly at: number
}

/** Messages that a node has received during the lifetime of one process. */
export interface Life {
  readonly name: string
  /** Start of the process, in milliseconds. */
  readonly since: number
  readonly told: ReadonlyArray<Told>
}

/** Messages that all processes have received. */
export class Journal {
  readonly lives: Array<Life> = []
  now: () => number = () => 0

  /** Records the messages that a process receives. */
  collect(name: string): Layer.Layer<never, never, News> {
    return Layer.effectDiscard(Effect.gen({ self: this }, function*() {
      const news = yield* News
      const told: Array<Told> = []
      this.lives.push({ name, since: this.now(), told })
      // the tests compare the received messages with the expected ones
      const messages = yield* news.subscribe({ onGap: () => Effect.void })
      yield* Effect.forkScoped(
        Stream.runForEach(messages, (message) => Effect.sync(() => void told.push({ ...message, at: this.now() })))
      )
    }))
  }

  /** Returns the messages that a node has received since its latest start. */
  of(name: string): Life {
    return this.lives.findLast((life) => life.name === name)!
  }
}

/** Services for the tests. */
export interface Fixture {
  readonly sim: Simulation.Simulation<News | OtherNews>
  /** Names of all nodes. The first one is the seed. */
  readonly names: ReadonlyArray<string>
  readonly bounds: { readonly [K in keyof Bounds]: Duration.Duration }
  readonly journal: Journal
  /** Whether the network delays some datagrams, so that later ones overtake them. */
  readonly isReordering: boolean
}

/** The application layer of a node. It provides at most one of the two topics. */
export type Application = Layer.Layer<News | OtherNews, BroadcastError | GossipError, Broadcast | LocalNode>

/** Options of a test. */
export interface Setup {
  /** Whether all nodes start at the beginning. Default: true. */
  readonly start?: boolean
  /** Nodes that use the topic. The other nodes only relay messages. Default: all nodes. */
  readonly knows?: (index: number, nodes: number) => boolean
  /** Nodes that use the topic with a different schema. Default: none. */
  readonly mistakes?: (index: number, nodes: number) => boolean
  /**
   * Whether the strategy applies only to the topic. By default a node uses the strategy for all its broadcasts.
   * Default: false.
   */
  readonly ofTopic?: boolean
}

/** Adds a test to the suite. */
export type Register = Conformance.Register<Fixture, Setup>
