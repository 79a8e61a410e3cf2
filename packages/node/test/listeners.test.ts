/** Tests what a listener keeps of the caller of `listen`, although the listeners of a service share much of their state. */
import * as Gossip from "@effect-gossip/core/Gossip"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Presence from "@effect-gossip/core/Presence"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Topic from "@effect-gossip/core/Topic"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Exit, Layer, Schema, Scope } from "effect"
import { AsyncLocalStorage } from "node:async_hooks"

const schemas = { key: Schema.String, value: Schema.Int }
class Views extends Topic.Service<Views>()("Views", { payload: Schema.Int, capacity: 2 }) {}
class Prices extends ReplicatedMap.Service<Prices>()("Prices", schemas) {}
class Players extends Presence.Service<Players>()("Players", schemas) {}
class User extends Context.Service<User, string>()("User") {}

const options = { nodes: 1, layer: Layer.mergeAll(Views.layer, Prices.layer, Players.layer) }
const services = Effect.all({ views: Views, prices: Prices, players: Players })
type Services = Effect.Success<typeof services>

interface Kind {
  readonly listen: (
    services: Services,
    handler: () => Effect.Effect<void, never, User>
  ) => Effect.Effect<void, never, Scope.Scope | User>
  readonly cause: (services: Services, value: number) => Effect.Effect<unknown, Error>
}

const kinds: Record<string, Kind> = {
  "a channel": {
    listen: ({ views }, handler) => views.channel("a").listen(handler),
    cause: ({ views }, value) => views.channel("a").publish(value)
  },
  "a map": {
    listen: ({ prices }, handler) => prices.listen(handler),
    cause: ({ prices }, value) => prices.set("a", value)
  },
  presence: {
    listen: ({ players }, handler) => players.listen(handler),
    cause: ({ players }, value) => players.set("a", value)
  },
  "a stream": {
    listen: ({ prices }, handler) => Gossip.listen(prices.changes, handler),
    cause: ({ prices }, value) => prices.set("a", value)
  }
}

describe("a listener", () => {
  for (const [name, { cause, listen }] of Object.entries(kinds)) {
    it.simulation(
      `of ${name} has the services and the \`AsyncLocalStorage\` of its subscriber`,
      options,
      (sim) =>
        sim.on(
          "n0",
          Effect.gen(function*() {
            const all = yield* services
            const storage = new AsyncLocalStorage<string>()
            const fork = Effect.runForkWith(yield* Effect.context<Scope.Scope>())
            const seen: Array<string> = []
            const record = () => User.useSync((user) => void seen.push(`${user} sees ${storage.getStore()}`))

            for (const user of ["ann", "bob"]) {
              storage.run(user, () => fork(Effect.provideService(listen(all, record), User, user)))
            }
            for (const value of [1, 2]) {
              storage.run("publisher", () => fork(cause(all, value)))
              yield* Effect.sleep("1 second")
              assert.sameMembers(seen.splice(0), ["ann sees ann", "bob sees bob"])
            }
          })
        )
    )
  }

  it.simulation("buffers no messages after its handler has closed the scope", options, (sim) =>
    sim.on(
      "n0",
      Effect.gen(function*() {
        const views = yield* Views
        const scope = yield* Scope.make()
        const closeAndWait = () => Effect.andThen(Scope.close(scope, Exit.void), Effect.sleep("10 seconds"))
        yield* Scope.provide(views.listen(closeAndWait), scope)

        for (const value of [1, 2, 3]) {
          yield* views.publish(value)
          yield* Effect.sleep("1 second")
        }

        const { topics } = yield* (yield* LocalNode).status.get
        assert.deepStrictEqual(topics.map(({ backlog }) => backlog), [0])
      })
    ))
})
