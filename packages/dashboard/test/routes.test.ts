/**
 * Lists all routes that a network can reach. One token opens all of them, and it is also the dashboard's password. So
 * before you add a route here, check that it can neither read nor write the values of a map.
 */
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import { Dashboard } from "@effect-gossip/dashboard"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { HttpRouter } from "effect/http"

const token = "a-token-for-the-tests"

const Node = Gossip.layer({ name: "n1" }).pipe(
  Layer.provide(Swim.layer()),
  Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })),
  Layer.provide(MemoryTransport.layerNetwork),
  Layer.merge(Layer.succeed(Gossip.UseGossipProvideNode, {}))
)

/** Returns what a layer adds to a router. A global middleware counts too, because it can answer a request. */
const listRoutes = Effect.fnUntraced(function*<E, R>(layer: Layer.Layer<never, E, R>) {
  const router = yield* HttpRouter.make
  const added: Array<string> = []
  const record = (line: string) => Effect.sync(() => added.push(line))
  const recorder = (prefix: string): HttpRouter.HttpRouter => ({
    ...router,
    prefixed: (more) => recorder(prefix + more),
    add: (method, path) => record(`${method} ${prefix}${path}`),
    addAll: (routes) => Effect.forEach(routes, ({ method, path }) => record(`${method} ${prefix}${path}`)),
    addGlobalMiddleware: () => record("a global middleware")
  })
  yield* Layer.build(Layer.provide(layer, Layer.succeed(HttpRouter.HttpRouter, recorder(""))))
  return added
})

describe.each([{}, { token }, { token, dedicated: true }, { privateSocket: true }])(
  "with the options %j",
  (options) => {
    it.effect("the HTTP port has only these routes", () =>
      Effect.gen(function*() {
        assert.sameMembers(yield* listRoutes(GossipHttp.layer(options)), [
          "GET /metrics",
          "GET /live",
          "GET /ready",
          "GET /members",
          "GET /status",
          "GET /overview",
          "GET /lookup/:name",
          "POST /propagation",
          "POST /forget"
        ])
      }).pipe(Effect.provide(Node)))

    it.effect("the dashboard has only these routes", () =>
      Effect.gen(function*() {
        assert.sameMembers(yield* listRoutes(Dashboard.layer(options)), [
          "GET /dashboard/",
          "GET /dashboard/api/overview",
          "POST /dashboard/api/propagation"
        ])
      }).pipe(Effect.provide(Node)))
  }
)
