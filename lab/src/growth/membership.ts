/** Measures the cost of departed members and of suspects. */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Protocols from "../membership/protocols.ts"
import * as Wire from "../wire.ts"
import { departed, prefilled, runFormed } from "./prefill.ts"
import type { Row } from "./row.ts"
import { bytesDuring } from "./traffic.ts"

const maxLeaveMillis = 1000
const maxMessages = 1500

/** A node joins five others, and leaves half a second later. */
const joinAndLeave = (name: Protocols.Name, count: number, seed: string) => {
  const fresh = Protocols.get(name).layer({})
  const old = prefilled(fresh, departed(count))
  return Simulation.runSync(
    { nodes: 5, seed, link: { latency: 1 }, parts: (node) => node.name === "new" ? fresh : old },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* sim.advance("30 seconds")
      const idleBytes = yield* bytesDuring(sim, sim.advance("60 seconds"))
      const joinBytes = yield* bytesDuring(sim, Effect.andThen(sim.join("new"), sim.advance("500 millis")))
      const start = sim.now()
      const leaveBytes = yield* bytesDuring(sim, sim.stop("new"))
      yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
      const leaveMillis = Math.round(sim.now() - start)
      return { leaveMillis, leaveBytes, joinBytes, idleBytesPerSecond: Math.round(idleBytes / 5 / 60) }
    })
  )
}

const leave: Row = {
  name: "leave",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const count = quick ? 1000 : 5000
      const protocols = Protocols.names.map((protocol) => ({
        protocol,
        fresh: joinAndLeave(protocol, 0, seed),
        old: joinAndLeave(protocol, count, seed)
      }))
      const leaveMillis = Math.max(...protocols.map(({ old }) => old.leaveMillis))
      return {
        work: `a leave soon after a join, with ${count} departed members`,
        measured: `${leaveMillis} ms`,
        target: `at most ${maxLeaveMillis} ms`,
        holds: leaveMillis <= maxLeaveMillis,
        figures: { leaveMillis, protocols }
      }
    })
}

/**
 * Counts the messages to a node, and the `Died` events at all nodes, while an effect runs. Each message in a datagram
 * counts, and so do each connection attempt and each write to a connection.
 */
const watch = Effect.fnUntraced(function*<E>(
  sim: Simulation.Simulation,
  { address, id }: Simulation.SimulatedNode,
  effect: Effect.Effect<unknown, E>
) {
  const start = sim.now()
  const seen = { messages: 0, deaths: 0, otherDeaths: 0, lastDeathMillis: 0 }
  yield* sim.observe((event) => {
    if (event._tag === "DatagramSent" && event.to === address) {
      seen.messages += Math.max(1, Wire.decodeMessages(event.payload, Wire.headerSize).messages.length)
    } else if ((event._tag === "ConnectionOpened" || event._tag === "ConnectionDataSent") && event.to === address) {
      seen.messages++
    } else if (event._tag === "MemberChanged" && event.change === "Died") {
      seen[event.member === id ? "deaths" : "otherDeaths"]++
      seen.lastDeathMillis = Math.round(sim.now() - start)
    }
  })
  yield* effect
  return seen
}, Effect.scoped)

/** One node pauses for slightly less than the suspicion timeout. Later, another node crashes. */
const pauseAndCrash = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
  const pause = sim.inject(Fault.pause("n1", { for: "8 seconds" }))
  const paused = yield* watch(sim, sim.nodes[1]!, Effect.andThen(pause, sim.advance("20 seconds")))
  const crashed = yield* watch(sim, sim.nodes[2]!, Effect.andThen(sim.crash("n2"), sim.advance("30 seconds")))
  return { paused, crashed }
})

const suspect: Row = {
  name: "suspect",
  measure: ({ quick, seed }) =>
    Effect.sync(() => {
      const nodes = quick ? 150 : 1000
      const { crashed, paused } = runFormed({ nodes, seed }, pauseAndCrash)
      const messages = Math.max(paused.messages, crashed.messages)
      const falseDeaths = paused.deaths + paused.otherDeaths + crashed.otherDeaths
      return {
        work: `one suspect among ${nodes} nodes`,
        measured: `${messages} messages, ${falseDeaths} false deaths`,
        target: `at most ${maxMessages}, no false deaths`,
        holds: messages <= maxMessages && falseDeaths === 0 && crashed.deaths === nodes - 1,
        figures: { messages, falseDeaths, paused, crashed }
      }
    })
}

export const rows: ReadonlyArray<Row> = [leave, suspect]
