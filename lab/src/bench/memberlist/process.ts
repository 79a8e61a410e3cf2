/**
 * One process of effect-gossip in `pnpm bench memberlist`. It has a cluster key and one topic.
 * `cluster.ts` describes the orders that it reads and the events that it prints.
 */
import { Gossip, Membership, RumorMongering, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer, References, Schema, Stream } from "effect"
import { createInterface } from "node:readline"
import { cpuMillis } from "../../shared/usage.ts"
import type { Spread } from "./cluster.ts"
import { countSentBytes } from "./sentBytes.ts"

const spread = process.env["SPREAD"] as Spread

class Messages extends Topic.Service<Messages>()("Messages", {
  payload: Schema.String,
  // Nothing repairs a loss in the set-up `gossip`, so its topic keeps no order, like memberlist. Otherwise the origin's
  // next message would wait for the lost one, and would count as incomplete too.
  ordered: spread !== "gossip"
}) {}

const sentBytes = countSentBytes()

const report = (event: string, subject: string) =>
  Effect.sync(() => {
    const now = performance.timeOrigin + performance.now()
    process.stdout.write(`${event} ${subject} ${now.toFixed(3)}\n`)
  })

const obey = Effect.fnUntraced(function*(line: string) {
  const [order, subject] = line.split(" ") as ["publish" | "usage", string]
  if (order === "publish") {
    yield* report("published", subject)
    yield* Messages.use((messages) => messages.publish(subject))
  } else {
    yield* report("usage", `${subject} ${1000 * cpuMillis()} ${sentBytes()}`)
  }
})

const program = Effect.gen(function*() {
  const membership = yield* Membership.Membership
  const messages = yield* Messages
  yield* membership.listen((event) => {
    if (event._tag === "Joined") return report("joined", event.member.id)
    return event._tag === "Died" ? report("died", event.member.id) : Effect.void
  })
  yield* messages.listen({ onMessage: ({ payload }) => report("received", payload) })
  yield* report("ready", String(process.pid))
  // The input ends with the benchmark, and then this process ends too.
  const input = createInterface({ input: process.stdin }).once("close", () => process.exit())
  yield* Stream.runForEach(Stream.fromAsyncIterable(input, String), obey)
})

const host = "127.0.0.1"

/** How often a process of memberlist sends each message: 8 times in a cluster of 10 to 99 processes. */
const retransmitLimit = 4 * Math.ceil(Math.log10(Number(process.env["PROCESSES"]) + 1))

const nodes = {
  direct: NodeGossip.layer({ host }),
  // memberlist sends three copies every 200 ms, which is one every 67 ms. It has no anti-entropy for messages.
  gossip: Layer.provide(
    NodeGossip.layer({ host, broadcast: { antiEntropy: { mode: "off" } } }),
    RumorMongering.layer({ interest: "blind", k: retransmitLimit, eager: false, roundInterval: "67 millis" })
  ),
  rumorMongering: Layer.provide(NodeGossip.layer({ host }), RumorMongering.layer())
}

program.pipe(
  Effect.scoped,
  Effect.provide(Messages.layer.pipe(Gossip.provideNode(nodes[spread]))),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
