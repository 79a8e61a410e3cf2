/** `pnpm lab trace`: prints the messages of a membership protocol while a node joins and crashes. */
import { PhiDetector } from "@effect-gossip/core/Heartbeat"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { Console, Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { type Part, record } from "../recorder.ts"
import { seed } from "../shared/flags.ts"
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
  const news = message.gossip.flatMap(({ id, pong }) =>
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

/** Lets `c` join `a` and `b`, and then crash. Returns one part for the join, and one for the crash. */
export const joinAndCrash = (
  protocol: Protocols.Name,
  options: Pick<Simulation.Options, "link" | "seed">
): ReadonlyArray<Part> =>
  record(
    { ...options, nodes: ["a", "b", "c"], start: false },
    () => Protocols.get(protocol).layer({}),
    (sim, recorder) =>
      Effect.gen(function*() {
        yield* sim.start("a")
        yield* sim.start("b")
        yield* sim.advance("30 seconds")

        const knowsC = new Set<string>()
        recorder.onSend = (from, to, message) => {
          const text = describe(message, (id) => id === "c" && !knowsC.has(to))
          const isShown = from === "c" || to === "c" || !routine.includes(text)
          if (text !== undefined && isShown) recorder.showOnce(`${from} → ${to}  ${text}`)
        }
        yield* sim.observe((event) => {
          if (event._tag !== "MemberChanged" || event.node === event.member) return
          if ([event.node, event.member].includes("c")) {
            knowsC.add(event.node)
            recorder.showOnce(`at ${event.node}   ${event.member} ${event.change.toLowerCase()}`)
          }
        })

        recorder.begin("c joins, with a as its seed")
        // this explains why the seed lists `c` before the first message
        recorder.onConnect = (from, to) => {
          if (from === "c" && to === "a") recorder.showOnce("c → a  connects, with its name and address")
        }
        yield* sim.start("c")
        yield* sim.advance("30 seconds")

        recorder.begin("c crashes")
        // the simulator cuts the network of `c` before it stops the node, so a last attempt reaches no node
        recorder.onConnect = () => {}
        yield* sim.crash("c")
        while (!(yield* sim.isAgreed)) {
          if (protocol === "heartbeat") {
            const phi = yield* sim.peek("a", PhiDetector.use((detector) => detector.phi("c")))
            if (Option.isSome(phi)) recorder.showOnce(`at a   φ of c is ${phi.value.toFixed(1)}`)
          }
          yield* sim.advance("3 seconds")
        }
      })
  )

const format = ({ steps, title }: Part): ReadonlyArray<string> => [
  "",
  title,
  "  seconds  nodes  message or event",
  ...steps.map(({ millis, text }) => `${(millis / 1000).toFixed(3).padStart(9)}  ${text}`)
]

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
    return Console.log([...heading, ...joinAndCrash(protocol, { seed }).flatMap(format)].join("\n"))
  }
).pipe(
  Command.withDescription("Print the messages of a membership protocol, while a node joins and crashes"),
  Command.withExamples([
    {
      command: "lab trace --membership cluster-bus",
      description: "The handshake MEET, PONG, PING, and then PFAIL and FAIL"
    }
  ])
)
