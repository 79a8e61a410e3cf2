/**
 * Runs the guestbook as one process, or as a cluster of three. The cluster needs one more layer.
 *
 *     npx --yes pnpm@12.21.0 example:guestbook
 *     npx --yes pnpm@12.21.0 example:guestbook --cluster
 */
import { Gossip, Membership, Swim } from "@effect-gossip/core"
import { GossipRateLimiter, GossipReactivity } from "@effect-gossip/services"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { Console, Context, Effect, FileSystem, Layer, References } from "effect"
import { Argument, Command, Flag } from "effect/cli"
import { HttpRouter, HttpServer } from "effect/http"
import { RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { createServer } from "node:http"
import { spawned } from "../spawned.ts"
import { routes } from "./app.ts"

/** The additional layer. With it, invalidations and the rate limit apply to all processes. */
const clusterLayer = (name: string, seeds: ReadonlyArray<string>) =>
  Layer.merge(GossipReactivity.layer, GossipRateLimiter.layerStore).pipe(
    Layer.provideMerge(Gossip.layerFromEnv({ name, seeds })),
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })])
  )

/** Starts the web server of this process, and returns the services of the additional layer. */
const serve = <A, E>(name: string, filename: string, additional: Layer.Layer<A, E>) =>
  HttpRouter.serve(routes(name)).pipe(
    Layer.provideMerge(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0, gracefulShutdownTimeout: 0 })),
    Layer.tap((server) =>
      Console.log(`open ${HttpServer.formatAddress(Context.get(server, HttpServer.HttpServer).address)}`)
    ),
    Layer.provide([RateLimiter.layer, SqliteClient.layer({ filename })]),
    Layer.provideMerge(additional),
    Layer.provide([Reactivity.layer, RateLimiter.layerStoreMemory]),
    Layer.build
  )

const join = Command.make(
  "join",
  { name: Argument.String("name"), database: Argument.String("database"), seed: Argument.String("seed") },
  ({ database, name, seed }) => Effect.andThen(serve(name, database, clusterLayer(name, [seed])), Effect.never)
).pipe(Command.withDescription("Adds a process to a running cluster"))

const guestbook = Command.make(
  "guestbook",
  { cluster: Flag.Boolean("cluster").pipe(Flag.withDefault(false), Flag.withDescription("Run three processes")) },
  Effect.fn(function*({ cluster }) {
    const database = `${yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()}/guestbook.db`
    if (!cluster) return yield* Effect.andThen(serve("a", database, Layer.empty), Effect.never)

    const membership = Context.get(yield* serve("a", database, clusterLayer("a", [])), Membership.Membership)
    const { address } = yield* membership.self
    for (const name of ["b", "c"]) yield* spawned(name, [import.meta.filename, "join", name, database, address])
    yield* membership.awaitMembers(3)
    yield* Console.log("Write a note on one page, and watch the other pages. Ctrl-C ends all three processes.")
    return yield* Effect.never
  })
).pipe(Command.withSubcommands([join]))

Command.run(guestbook, { version: "0.1.0" }).pipe(
  Effect.scoped,
  Effect.provide(NodeServices.layer),
  Effect.provideService(References.MinimumLogLevel, "Warn"),
  NodeRuntime.runMain
)
