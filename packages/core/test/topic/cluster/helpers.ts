/** A topic, and the steps that the tests of whole clusters share. */
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { Effect, Schema, Stream } from "effect"
import * as Topic from "../../../src/topic/Topic.ts"

export class Feed extends Topic.Service<Feed>()("Feed", {
  payload: Schema.Struct({ sentAt: Schema.Finite, padding: Schema.String })
}) {}

export type Sim = Simulation.Simulation<Feed>

export const agree = (sim: Sim) => sim.until(sim.isAgreed, { atMost: "1 minute", every: "100 millis" })

/** Subscribes at a node. The result counts its messages and gaps, and has the longest delay in milliseconds. */
export const listen = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const heard = { messages: 0, gaps: 0, longestDelay: 0 }
  const onGap = () => Effect.sync(() => heard.gaps++)
  const messages = yield* sim.on(name, Feed.use((feed) => feed.subscribe({ onGap })))
  yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) =>
    Effect.sync(() => {
      heard.messages++
      heard.longestDelay = Math.max(heard.longestDelay, sim.now() - payload.sentAt)
    })))
  return heard
})

const publishOne = (sim: Sim, size: number) =>
  Feed.use((feed) => feed.publish({ sentAt: sim.now(), padding: "x".repeat(size) }))

/** Publishes messages of `size` bytes at a node, one after the other. */
export const publish = (sim: Sim, name: string, { count = 1, size = 0 } = {}) =>
  sim.on(name, Effect.replicateEffect(publishOne(sim, size), count, { discard: true }))

/** Starts a load that does not slow down: each message comes from a new fiber, like the requests of a server. */
export const startLoad = (
  sim: Sim,
  name: string,
  { count, everyMillis, size }: { readonly count: number; readonly everyMillis: number; readonly size: number }
) => {
  const request = Effect.andThen(Effect.forkScoped(publishOne(sim, size)), Effect.sleep(everyMillis))
  return sim.on(name, Effect.forkScoped(Effect.replicateEffect(request, count, { discard: true })))
}
