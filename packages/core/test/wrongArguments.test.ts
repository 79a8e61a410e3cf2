/** Wrong uses of maps, topics and presence that would damage data. Most do not compile, but `node main.ts` checks no types. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Cause from "effect/Cause"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Presence from "../src/presence/Presence.ts"
import * as ReplicatedMap from "../src/replication/ReplicatedMap.ts"
import * as Topic from "../src/topic/Topic.ts"

const key = Schema.String
const Settings = Schema.Struct({ theme: Schema.optional(Schema.String) })
const Scores = Schema.Record(Schema.String, Schema.Int)

class Anything extends ReplicatedMap.Service<Anything>()("test/Anything", { key, value: Schema.Unknown }) {}
class Users extends ReplicatedMap.Service<Users>()("test/Users", { key, value: Settings }) {}
class Games extends ReplicatedMap.Service<Games>()("test/Games", { key, value: Scores }) {}
class Online extends Presence.Service<Online>()("test/Online", { key, value: Schema.String }) {}
class Chat extends Topic.Service<Chat>()("test/Chat", { payload: Schema.String }) {}
class Changes extends Topic.Service<Changes>()("test/Changes", { payload: Settings }) {}

const layer = Layer.mergeAll(Anything.layer, Users.layer, Games.layer, Online.layer, Chat.layer, Changes.layer)
const services = Effect.all({
  anything: Anything,
  users: Users,
  games: Games,
  online: Online,
  chat: Chat,
  changes: Changes
})

type Unchecked = any
type Use = (services: Unchecked) => Effect.Effect<unknown, Error>

const ignore = () => Effect.void
const dark = { theme: "dark" }
const expiry = { timeToLive: "1 second" }

const mistakes: Record<string, readonly [Use, RegExp]> = {
  "an update that returns a plain value": [({ anything }) => anything.update("k", () => "new"), /no Option/],
  "an update that returns nothing": [({ anything }) => anything.update("k", () => undefined), /no Option/],
  "an asynchronous update": [({ anything }) => anything.update("k", async () => Option.some(1)), /no Option/],
  "a promise as a struct": [({ users }) => users.set("k", Promise.resolve(dark)), /got a promise/],
  "an Effect as a struct": [({ users }) => users.set("k", Effect.succeed(dark)), /got a container/],
  "an Option as a struct": [({ users }) => users.set("k", Option.some(dark)), /got a container/],
  "a Map as a record": [({ games }) => games.set("k", new Map([["ann", 1]])), /got a container/],
  "a promise as a message": [({ changes }) => changes.publish(Promise.resolve(dark)), /got a promise/],
  "a single pair for setAll of a map": [({ anything }) => anything.setAll(["key", "value"]), /list of pairs/],
  "a single pair for setAll of presence": [({ online }) => online.setAll(["key", "value"]), /list of pairs/],
  "a single key for deleteAll": [({ online }) => online.deleteAll("kim"), /list of keys/],
  "a misspelled unit": [({ users }) => users.set("k", {}, { timeToLive: { day: 5, hours: 1 } }), /expected a duration/],
  "NaN in a duration": [({ users }) => users.set("k", {}, { timeToLive: { days: NaN, hours: 1 } }), /not a number/],
  "a date in the place of the options": [
    ({ users }) => users.set("k", {}, DateTime.toDate(DateTime.makeUnsafe(0))),
    /object with options/
  ],
  "an Option as a version": [({ users }) => users.awaitStable(Option.none(), { timeout: 1000 }), /version of a write/],
  "options for set of presence": [({ online }) => online.set("k", "new", expiry), /no options/],
  "options for setAll of presence": [({ online }) => online.setAll([["k", "new"]], expiry), /no options/],
  "options for update of presence": [({ online }) => online.update("k", "new", expiry), /no options/],
  "a function for update of presence": [({ online }) => online.update("k", () => "new"), /InvalidValue|rejects/],
  "options for track": [({ online }) => online.track("k", "new", expiry), /no options/],
  "a channel as an argument of publish": [({ chat }) => chat.publish("lobby", "hello"), /channel\(name\)/],
  "a channel as an option of publish": [({ chat }) => chat.publish("hello", { channel: "lobby" }), /channel\(name\)/],
  "a channel without a name": [({ chat }) => chat.channel(undefined).publish("hello"), /must be a string/],
  "onGap as an option of listen": [({ chat }) => chat.listen(ignore, { onGap: ignore }), /only one argument/],
  "onMessage alone for subscribe": [({ chat }) => chat.subscribe({ onMessage: ignore }), /option is unknown/]
}

for (const [title, [use, remedy]] of Object.entries(mistakes)) {
  it.simulation(
    `refuses ${title}, and keeps the data`,
    { nodes: 1, layer },
    (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          const all = yield* services
          yield* all.anything.set("k", "old")
          yield* all.users.set("k", dark)
          yield* all.games.set("k", { bob: 2 })
          yield* all.online.set("k", "old")
          const data = Effect.all([all.anything.entries, all.users.entries, all.games.entries, all.online.entries])
          const before = yield* data

          const exit = yield* Effect.exit(Effect.suspend(() => use(all)))
          assert.match(Exit.isFailure(exit) ? Cause.pretty(exit.cause) : "accepted", remedy)
          assert.deepStrictEqual(yield* data, before)
        })
      )
  )
}

class GapCounter {
  count = 0
  readonly onGap = () => Effect.sync(() => this.count++)
}

it.simulation(
  "accepts the correct uses that resemble these mistakes",
  { nodes: 1, layer },
  (sim) =>
    sim.on(
      "n0",
      Effect.gen(function*() {
        const { chat, online, users } = yield* services
        yield* Effect.forEach(["hello", "bye"], chat.publish)
        const rpcHandler: (payload: string, options: { readonly requestId: number }) => Effect.Effect<void, Error> =
          chat.publish
        yield* rpcHandler("hello", { requestId: 1 })
        yield* Effect.forEach([new Map([["k", "new"]])], online.setAll)
        const handlers = { onMessage: ignore, onGap: ignore }
        yield* chat.listen(handlers)
        yield* Effect.asVoid(chat.subscribe(handlers))
        yield* Effect.asVoid(chat.subscribe(new GapCounter()))
        const interval = { months: 0, days: 5 }
        yield* users.set("k", dark, { timeToLive: interval })
      })
    )
)
