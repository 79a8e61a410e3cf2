/**
 * Rumor mongering in slow motion, with a report of each event.
 *
 * The demo uses the library's `RumorMongering`, in the variant "feedback, counter, k = 1" (Demers et al. 1987, Table
 * 1). In each round, a node that spreads the rumor tells one random peer. If that peer knew the rumor already, the node
 * loses interest, which means that it stops spreading the rumor. So the rumor often dies out before it has reached all
 * nodes, and anti-entropy then brings it to the rest.
 */
import { Broadcast } from "@effect-gossip/core/Broadcast"
import * as RumorMongering from "@effect-gossip/core/RumorMongering"
import type { Host, Strategy } from "@effect-gossip/core/Strategy"
import * as Effect from "effect/Effect"
import type { RumorEvent } from "./report.ts"

const topic = "demo/rumor"

/** Time between two rounds, in milliseconds. */
const roundInterval = 600

/**
 * Returns the option `broadcast` of a node. Anti-entropy normally begins to repair a rumor when the rumor is 1 s old,
 * so it would overtake a rumor in slow motion. Here anti-entropy waits for as many rounds as a rumor usually lives: 8
 * rounds with 8 nodes.
 */
export const broadcastOptions = (nodes: number) => {
  const rounds = Math.ceil(2 * Math.log2(nodes)) + 2
  return { antiEntropy: { settling: rounds * roundInterval, interval: roundInterval } }
}

/** Starts the rumor at this node. */
export const publish = Broadcast.use(({ publish }) => publish(topic, new TextEncoder().encode("Have you heard?")))

/** Lets this node take part in the rumor until the scope closes. */
export const subscribe = Effect.fnUntraced(function*(report: (event: RumorEvent) => void) {
  const broadcast = yield* Broadcast
  const mongering = yield* RumorMongering.make({ interest: "feedback", k: 1, roundInterval, eager: false })
  /** The round in which this node received the rumor by rumor mongering, or published it. */
  let arrivedIn: number | undefined

  const make: Strategy["make"] = (host) => {
    // Normally the rounds of two nodes begin at different times. Here, all nodes count them from the publication of the
    // rumor, as in a textbook. Their estimates of that time differ by the latency, so a copy can arrive just before its
    // round begins. Adding 0.25 assigns such a copy to the right round.
    let localPublishTime = 0
    const round = () => Math.floor((host.now - localPublishTime) / roundInterval + 0.25)
    const instance = mongering.make(withRound(host, round))

    const awaitRound = () =>
      host.setTimer(localPublishTime + (round() + 1) * roundInterval - host.now, () => {
        const isSpreading = instance.onRound()
        if (isSpreading) awaitRound()
        // Report the previous round, because a node evaluates the feedback of a round when the next one begins.
        else report({ _tag: "LostInterest", round: round() - 1 })
      })

    return {
      onRumor: (rumor, arrival) => {
        const { from } = arrival
        localPublishTime = rumor.localPublishTime
        arrivedIn = round()
        if (from !== undefined) report({ _tag: "Heard", from, round: arrivedIn })
        instance.onRumor(rumor, arrival)
        awaitRound()
      },
      onDuplicate: (rumor, from, counter) => {
        localPublishTime = rumor.localPublishTime
        report({ _tag: "HeardAgain", from, round: round(), isInSameRound: round() === arrivedIn })
        instance.onDuplicate(rumor, from, counter)
      },
      receive: (message, from) => instance.receive(message, from),
      forget: (ids) => instance.forget(ids),
      onRound: () => false
    }
  }

  yield* broadcast.subscribe(topic, {
    strategy: { ...mongering, make },
    // If the strategy has not seen the rumor, anti-entropy has brought it, so report it as repaired. A node delivers
    // such a rumor without giving it to the strategy, and so does not spread it.
    onRumor: ({ localPublishTime }) => {
      if (arrivedIn !== undefined) return
      report({ _tag: "Repaired", round: Math.floor((broadcast.now() - localPublishTime) / roundInterval) })
    }
  })
})

/** Wraps the `Host`, through which a strategy uses its node, and replaces only the number of the current round. */
const withRound = (host: Host, round: () => number): Host =>
  new Proxy(host, {
    get: (_, key) => {
      if (key === "round") return round()
      const value: unknown = Reflect.get(host, key)
      return typeof value === "function" ? value.bind(host) : value
    }
  })
