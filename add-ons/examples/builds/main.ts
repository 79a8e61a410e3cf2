import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Duration, Effect, Layer, Schema } from "effect"
import { HttpRouter, HttpServerResponse } from "effect/http"
import { createServer } from "node:http"
import { App, Build, Compiler } from "./builds.ts"
import { cluster, Store } from "./store.ts"

const SleepingCompiler = Layer.effect(
  Compiler,
  Effect.map(Config.Duration("BUILD_TIME").pipe(Config.withDefault(Duration.seconds(20))), (time) => ({
    compile: Effect.fn(function*(commit: string) {
      // The commit comes from the request. Unescaped, a line break in it would forge a line of the log.
      yield* Effect.log(`compiling ${encodeURIComponent(commit)}`)
      yield* Effect.sleep(time)
      return `built ${commit}`
    })
  }))
)

const params = HttpRouter.schemaPathParams(Schema.Struct({ commit: Schema.String }))

const start = Effect.gen(function*() {
  const { commit } = yield* params
  const buildById = yield* Build.client
  yield* buildById(commit).Start({ commit })
  return HttpServerResponse.empty({ status: 202 })
})

const results = Effect.gen(function*() {
  const { commit } = yield* params
  const buildById = yield* Build.client
  return yield* HttpServerResponse.json(yield* buildById(commit).Get())
})

const Routes = Layer.mergeAll(
  HttpRouter.add("POST", "/builds/:commit", start),
  HttpRouter.add("GET", "/builds/:commit", results)
)

const Server = NodeHttpServer.layerConfig(createServer, {
  host: Config.String("HOST").pipe(Config.withDefault("127.0.0.1")),
  port: Config.Int("PORT").pipe(Config.withDefault(3000))
})

HttpRouter.serve(Routes, { disableLogger: true }).pipe(
  Layer.provide(Server),
  Layer.provide(App),
  Layer.provide([Store, SleepingCompiler]),
  Layer.provide(GossipCluster.layer({ storage: "leases" })),
  Gossip.provideNode(LeaseNode.layer({ cluster })),
  Layer.launch,
  NodeRuntime.runMain
)
