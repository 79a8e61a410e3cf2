/** `pnpm lab trace`: prints the messages of a membership protocol while a node joins and crashes. */
import type { Address } from "@effect-gossip/core/Address"
import { PhiDetector } from "@effect-gossip/core/membership/Heartbeat"
import { Transport } from "@effect-gossip/core/transport/Transport"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Console, Effect, Layer, Option } from "effect"
import { Command, Flag } from "effect/cli"
import * as Interceptor from "../../../packages/testkit/src/internal/interceptor.ts"
import { seed } from "../flags/flags.ts"
import type * as Wire from "../wire.ts"
import * as Protocols from "./protocols.ts"

/** The messages that the trace shows, with the names that the literature uses. */
const labels: { readonly [Tag in Wire.Tag]?: string } = {
  Meet: "MEET",
  BusPing: "PING",
  BusPong: "PONG",
  Fail: "FAIL",
  SyncRequest: "sync request",
  SyncResponse: "sync response",
  Ping: "ping",
  PingRequest: "ping-req",
  Ack: "ack",
  Nack: "nack",
  Suspect: "suspect",
  Dead: "dead",
  HeartbeatRequest: "heartbeats",
  HeartbeatResponse: "newer heartbeats"
}

/** @param isUnknown whether the receiver has not heard of a member yet */
const describe = (message: Wire.Message, isUnknown: (id: string) => boolean): string | undefined => {
  if (message._tag !== "BusPing" && message._tag !== "BusPong") return labels[message._tag]
  if ("members" in message) return `${labels.BusPong}, with all members`
  const news = message.sections.flatMap(({ id, pong }) =>
    pong === undefined ? [`${id} is PFAIL`] : isUnknown(id) ? [`introduces ${id}`] : []
  )
  return [labels[message._tag], ...news].join(", ")
}

/** Messages that healthy nodes exchange all the time. The trace shows them only if they involve `c`. */
const routine = [
  labels.BusPing,
  labels.BusPong,
  labels.SyncRequest,
  labels.SyncResponse,
  labels.Ping,
  labels.Ack,
  labels.HeartbeatRequest,
  labels.HeartbeatResponse
]

interface Step {
  readonly millis: number
  readonly text: string
}

/** A node publishes a change after the messages that follow from it. The trace shows the cause first. */
const format = (steps: ReadonlyArray<Step>): ReadonlyArray<string> => {
  const rank = ({ text }: Step) => text.includes("→") ? 1 : 0
  return [
    "  seconds  nodes  message or event",
    ...steps.toSorted((a, b) => a.millis - b.millis || rank(a) - rank(b))
      .map(({ millis, text }) => `${(millis / 1000).toFixed(3).padStart(9)}  ${text}`)
  ]
}

/** Lets `c` join `a` and `b`, and then crash. Returns the lines of the trace. */
const trace = (protocol: Protocols.Name, seed: string): ReadonlyArray<string> => {
  let onSend = (_from: string, _to: Address, _message: Wire.Message) => {}
  let onConnect = (_from: string, _to: Address) => {}
  const observed = (name: string) =>
    Layer.effect(
      Transport,
      Transport.useSync((inner) =>
        Interceptor.transport(
          { ...inner, connect: (to) => Effect.andThen(Effect.sync(() => onConnect(name, to)), inner.connect(to)) },
          Interceptor.messages((message, { to }) => {
            onSend(name, to, message)
            return message
          })
        )
      )
    )

  return Simulation.runUnsafe({
    nodes: ["a", "b", "c"],
    seed,
    start: false,
    parts: ({ name }) => Layer.merge(Protocols.get(protocol).layer({}), observed(name))
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.start("a")
      yield* sim.start("b")
      yield* sim.advance("30 seconds")

      const parts: Array<{ readonly title: string; readonly steps: Array<Step> }> = []
      const shown = new Set<string>()
      const knowsC = new Set<string | undefined>()
      let start = 0
      const begin = (title: string) => {
        parts.push({ title, steps: [] })
        shown.clear()
        start = sim.now()
      }
      const show = (text: string) => {
        if (!shown.has(text)) parts.at(-1)!.steps.push({ millis: sim.now() - start, text })
        shown.add(text)
      }

      // a response goes to the port of a connection, so only the host identifies the receiver
      const hostOf = (address: Address) => address.slice(0, address.lastIndexOf(":"))
      const nodeAt = (to: Address) => sim.nodes.find(({ address }) => hostOf(address) === hostOf(to))
      onSend = (from, to, message) => {
        const receiver = nodeAt(to)
        const text = describe(message, (id) => id === "c" && !knowsC.has(receiver?.name))
        const isShown = from === "c" || receiver?.name === "c" || !routine.includes(text)
        if (text !== undefined && isShown) show(`${from} → ${receiver?.name}  ${text}`)
      }
      yield* sim.observe((event) => {
        if (event._tag !== "MemberChanged" || event.node === event.member) return
        if ([event.node, event.member].includes("c")) {
          knowsC.add(event.node)
          show(`at ${event.node}   ${event.member} ${event.change.toLowerCase()}`)
        }
      })

      begin("c joins, with a as its seed")
      // this explains why the seed lists `c` before the first message
      onConnect = (from, to) => {
        if (from === "c" && nodeAt(to)?.name === "a") show("c → a  connects, with its name and address")
      }
      yield* sim.start("c")
      yield* sim.advance("30 seconds")

      begin("c crashes")
      // the simulator cuts the network of `c` before it stops the node, so a last attempt reaches no node
      onConnect = () => {}
      yield* sim.crash("c")
      while (!(yield* sim.isAgreed)) {
        if (protocol === "heartbeat") {
          const phi = yield* sim.peek("a", PhiDetector.use((detector) => detector.phi("c")))
          if (Option.isSome(phi)) show(`at a   φ of c is ${phi.value.toFixed(1)}`)
        }
        yield* sim.advance("3 seconds")
      }
      return parts.flatMap(({ steps, title }) => ["", title, ...format(steps)])
    }))
}

export const command = Command.make(
  "trace",
  {
    protocol: Flag.Literals("membership", Protocols.names).pipe(
      Flag.withDescription("The membership protocol"),
      Flag.withDefault(Protocols.names[0])
    ),
    seed
  },
  ({ protocol, seed }) => {
    const heading = [
      `${Protocols.get(protocol).title}: node c joins a and b, and then crashes (simulated, with the default options)`,
      `Read downwards: "a → b" is a message from a to b, and "at a" is a change in the view of a.`,
      "Left out: repeated messages, checks of an address, and the routine between a and b."
    ]
    return Console.log([...heading, ...trace(protocol, seed)].join("\n"))
  }
).pipe(
  Command.withDescription("The messages of a membership protocol, while a node joins and crashes"),
  Command.withExamples([
    {
      command: "lab trace --membership cluster-bus",
      description: "The handshake MEET, PONG, PING, and then PFAIL and FAIL"
    }
  ])
)
