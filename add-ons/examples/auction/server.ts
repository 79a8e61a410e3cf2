import { DurableEntity } from "@effect-gossip/cluster"
import { Presence } from "@effect-gossip/core"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Config, Effect, Layer, Schema, Stream } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { createServer } from "node:http"
import { Auction, Auctions, AuctionsLive, Bid, Mailer } from "./auction.ts"

const Params = Schema.Struct({ item: Schema.String })

const bid = Effect.gen(function*() {
  const { item } = yield* HttpRouter.schemaPathParams(Params)
  const { key, ...bid } = yield* HttpServerRequest.schemaBodyJson(Schema.Struct({ ...Bid.fields, key: Schema.String }))
  const auction = (yield* Auction.client)(item)
  yield* auction.Bid(bid).pipe(DurableEntity.withKey(key))
  return HttpServerResponse.empty()
})

const statuses: Record<string, number> = {
  HttpServerError: 400,
  SchemaError: 400,
  Refused: 409,
  KeyReused: 409,
  TooLarge: 413
}

/** Turns an error into a response. After 503 the result is unknown, so the page retries with the same key. */
const refuse = (error: Error & { readonly _tag: string }) => {
  const { _tag, message } = DurableEntity.reasonOf(error) ?? error
  return Effect.succeed(HttpServerResponse.text(message, { status: statuses[_tag] ?? 503 }))
}

class Viewers extends Presence.Service<Viewers>()("auction/Viewers", {
  key: Schema.Struct({ item: Schema.String, tab: Schema.String }),
  value: Schema.Null,
  group: ({ item }) => item
}) {}

const live = Effect.gen(function*() {
  const { item } = yield* HttpRouter.schemaPathParams(Params)
  const { headers } = yield* HttpServerRequest.HttpServerRequest
  const viewers = yield* Viewers
  // List this tab as a viewer. The entry is removed when this response or this process ends.
  yield* viewers.track({ item, tab: crypto.randomUUID() }, null)

  const body = (yield* Auctions.reader).follow(item, { after: headers["last-event-id"] }).pipe(
    Stream.map((update) => `id: ${update.cursor}\ndata: ${JSON.stringify(update)}\n\n`),
    Stream.merge(Stream.map(viewers.group(item).liveCount, (count) => `event: viewers\ndata: ${count}\n\n`)),
    // Send a line every 15 s, so that proxies keep the stream open. It sets the reconnection delay to 0.5 s.
    Stream.merge(Stream.map(Stream.tick("15 seconds"), () => "retry: 500\n\n")),
    Stream.encodeText
  )
  return HttpServerResponse.stream(body, { contentType: "text/event-stream", headers: { "cache-control": "no-store" } })
})

const Routes = Layer.mergeAll(
  HttpRouter.add("GET", "/", HttpServerResponse.file(`${import.meta.dirname}/page.html`)),
  HttpRouter.add("GET", "/items/:item/live", live),
  HttpRouter.add("POST", "/items/:item/bids", Effect.catch(bid, refuse))
)

const Server = NodeHttpServer.layerConfig(createServer, {
  host: Config.String("HOST").pipe(Config.withDefault("127.0.0.1")),
  port: Config.Int("PORT").pipe(Config.withDefault(3000)),
  // Wait only 1 s at shutdown, because the streams of open pages never end by themselves.
  gracefulShutdownTimeout: Config.succeed("1 second")
})

export const App = HttpRouter.serve(Routes, { disableLogger: true }).pipe(
  Layer.provide(Server),
  Layer.provide([AuctionsLive, Viewers.layer]),
  Layer.provide(Mailer.layer)
)
