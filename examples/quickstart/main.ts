import { Gossip, Membership, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Schedule, Schema } from "effect"

// A topic carries typed messages to all nodes.
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

const program = Effect.gen(function*() {
  const membership = yield* Membership.Membership
  const news = yield* News

  yield* news.listen({ onMessage: ({ origin, payload }) => Console.log(`${origin} says: ${payload}`) })

  const tellWhoIsAlive = Effect.gen(function*() {
    const members = yield* membership.members
    const names = members.map((member) => member.id)
    yield* news.publish(`I can see ${names.sort().join(", ")}`)
  })
  yield* Effect.repeat(tellWhoIsAlive, Schedule.spaced("2 seconds"))
})

const Main = News.layer.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "hello" })))
program.pipe(Effect.scoped, Effect.provide(Main), NodeRuntime.runMain)
