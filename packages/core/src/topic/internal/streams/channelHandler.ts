/** Passes the messages and gaps of one listener of a channel to the handlers of the application. */
import type * as Effect from "effect/Effect"
import type { Handler } from "../../../internal/application/listeners.ts"
import { defaultChannel } from "../batch.ts"
import type { Gap, Message } from "./element.ts"

type Handle<A, E, R> = (element: A) => Effect.Effect<unknown, E, R>

/** The parts that all listeners of a topic share. */
export interface TopicHandling<A> {
  readonly topic: string
  /** Wraps a handler in a span, which continues the trace of the publisher. */
  readonly traced: <E, R>(onMessage: Handle<Message<A>, E, R>) => Handle<Message<A>, E, R>
  /** Handles the gaps of a listener without `onGap`. */
  readonly warnOfGap: (channel: string, gap: Gap) => Effect.Effect<void>
}

export class ChannelHandler<A, E, R> implements Handler<Message<A> | Gap, E, R> {
  readonly #shared: TopicHandling<A>
  readonly #channel: string
  readonly #onMessage: Handle<Message<A>, E, R>
  readonly #onGap: Handle<Gap, E, R> | undefined

  constructor(
    shared: TopicHandling<A>,
    channel: string,
    onMessage: Handle<Message<A>, E, R>,
    onGap: Handle<Gap, E, R> | undefined
  ) {
    this.#shared = shared
    this.#channel = channel
    this.#onMessage = onMessage
    this.#onGap = onGap
  }

  get name(): string {
    const { topic } = this.#shared
    return this.#channel === defaultChannel ? `topic ${topic}` : `topic ${topic}[${this.#channel}]`
  }

  handle(element: Message<A> | Gap): Effect.Effect<unknown, E, R> {
    // Call the handlers as functions, so that they do not get this object as `this`.
    const onMessage = this.#onMessage
    const onGap = this.#onGap
    if (element._tag === "Gap") return onGap ? onGap(element) : this.#shared.warnOfGap(this.#channel, element)
    return element.span === undefined ? onMessage(element) : this.#shared.traced(onMessage)(element)
  }

  describe(element: Message<A> | Gap): Record<string, unknown> {
    const place = { topic: this.#shared.topic, channel: this.#channel }
    return element._tag === "Gap" ? { ...place, gap: element.kind } : { ...place, origin: element.origin }
  }
}
