/** One process of `pnpm bench overload`. It prints a line for each event that `scenario.ts` counts. */
import { Gossip, Membership, Presence, Readiness, ReplicatedMap, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Logger, References, Schema, Stream } from "effect"

class News extends Topic.Service<News>()("overload/News", { payload: Schema.String }) {}

const entries = { key: Schema.String, value: Schema.Int }
class Scores extends ReplicatedMap.Service<Scores>()("overload/Scores", entries) {}
class Settings extends ReplicatedMap.Service<Settings>()("overload/Settings", entries) {}
class Users extends Presence.Service<Users>()("overload/Users", entries) {}

const name = process.env["GOSSIP_NAME"]!
/** The process is ready when the cluster has this many members. */
const clusterSize = Number(process.env["PROCESSES"])
/** The number of members at the end of the scenario. */
const finalSize = Number(process.env["FINAL_PROCESSES"])
/** The process begins to publish when the cluster has this many members. */
const sizeForLoad = Number(process.env["PROCESSES_FOR_LOAD"])
const messagesPerSecond = Number(process.env["MESSAGES_PER_SECOND"])

/**
 * Prints each death, and whether all members are there and none is suspected. It has a layer of its own, so that it also
 * runs while the other layers are still starting.
 */
const PrintMembers = Layer.effectDiscard(Effect.gen(function*() {
  const { changes, members } = yield* Membership.Membership
  let wasComplete = false
  const print = Effect.fnUntraced(function*(event: Membership.MembershipEvent) {
    if (event._tag === "Died") yield* Console.log(`died ${event.member.id} ${Date.now()}`)
    const isComplete = (yield* members).filter(({ status }) => status === "Alive").length === finalSize
    if (isComplete !== wasComplete) yield* Console.log(`complete ${isComplete}`)
    wasComplete = isComplete
  })
  yield* Effect.forkScoped(Stream.runForEach(changes, print))
}))

/** Publishes the current time after each SIGUSR2, and prints how long each such message has taken. */
const timeMessages = Effect.gen(function*() {
  const news = yield* News
  const signal = Effect.callback<void>((resume) => {
    process.once("SIGUSR2", () => resume(Effect.void))
  })
  const publishTime = Effect.suspend(() => news.publish(`${Date.now()}`.padEnd(100)))
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(signal, publishTime)))
  yield* Effect.forkScoped(Stream.runForEach(news.messages, (message) => {
    const sentAt = message._tag === "Message" ? Number(message.payload) : NaN
    return Number.isNaN(sentAt) ? Effect.void : Console.log(`received ${Date.now() - sentAt}`)
  }))
})

const program = Effect.gen(function*() {
  const membership = yield* Membership.Membership
  const news = yield* News
  yield* timeMessages
  yield* (yield* Readiness.Readiness).await
  yield* (yield* Scores).set(name, 1)
  yield* (yield* Settings).set(name, 1)
  yield* (yield* Users).track(name, 1)
  if (messagesPerSecond > 0) {
    const load = news.publish("x".repeat(100)).pipe(Effect.delay(1000 / messagesPerSecond), Effect.forever)
    yield* Effect.forkScoped(Effect.andThen(membership.awaitMembers(sizeForLoad), load))
  }
  yield* membership.awaitMembers(clusterSize)
  yield* Console.log("ready")
  return yield* Effect.never
})

const Main = Layer.mergeAll(PrintMembers, News.layer, Scores.layer, Settings.layer, Users.layer).pipe(
  Gossip.provideNode(NodeGossip.layer({ cluster: "overload" }))
)

console.log(`pid ${process.pid}`)
// End with the parent, even if the parent is killed.
process.stdin.on("end", () => process.exit()).resume().unref()

program.pipe(
  Effect.scoped,
  Effect.provide(
    Layer.provideMerge(Main, Logger.layer([Logger.make(({ message }) => console.log(`warning ${message}`))]))
  ),
  Effect.provideService(References.MinimumLogLevel, "Warn"),
  NodeRuntime.runMain
)
