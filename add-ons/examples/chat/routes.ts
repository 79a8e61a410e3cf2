/** The chat over HTTP. Any process can answer any request, so a load balancer needs no sticky sessions. */
import { DurableEntity } from "@effect-gossip/cluster"
import { Effect, Layer, Schema, Stream } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import * as Path from "node:path"
import { Chat } from "./chat.ts"
import { Message, Name, Seat, Text, type Update, Whisper } from "./model.ts"

type Failure = Error & { readonly _tag: string }

const statuses: Record<string, number> = {
  HttpServerError: 400,
  SchemaError: 400,
  NotReached: 404,
  KeyReused: 409,
  RateLimiterError: 429
}

/** Turns an error into a response. The status 503 means that the request may or may not have taken effect. */
const refuse = (error: Failure) => {
  const { _tag, message } = DurableEntity.reasonOf(error) ?? error
  return Effect.succeed(HttpServerResponse.text(message, { status: statuses[_tag] ?? 503 }))
}

/**
 * Adds a POST route. Its handler is uninterruptible, so that a stopping process still completes its requests. This
 * matters during a deploy, when a request can wait for seconds while its room moves to another process.
 */
const post = <A>(path: `/${string}`, body: Schema.Codec<A>, handle: (body: A) => Effect.Effect<void, Failure>) =>
  HttpRouter.add(
    "POST",
    path,
    HttpServerRequest.schemaBodyJson(body).pipe(
      Effect.flatMap(handle),
      Effect.timeout("20 seconds"),
      Effect.as(HttpServerResponse.empty()),
      Effect.catch(refuse)
    ),
    { uninterruptible: true }
  )

const file = (name: string) => HttpServerResponse.file(Path.join(import.meta.dirname, name))

/**
 * Formats an update as a server-sent event. A browser that has lost its stream reconnects after `retry` milliseconds,
 * and sends the last `id` that it has received.
 */
const toServerSentEvent = (update: Update) =>
  `${update._tag === "Said" ? `id: ${update.cursor}` : "retry: 500"}\ndata: ${JSON.stringify(update)}\n\n`

const Query = Schema.Struct({ ...Seat.fields, after: Schema.optional(Schema.String) })

export const Routes = Layer.unwrap(Effect.gen(function*() {
  const chat = yield* Chat
  const heartbeat = Stream.map(Stream.tick("1 second"), (): Update => ({ _tag: "Server", ...chat.process }))

  // Streams the updates of a page. The user stays in the room for as long as this response is open.
  const updates = Effect.gen(function*() {
    const { headers } = yield* HttpServerRequest.HttpServerRequest
    const { after, ...seat } = yield* HttpServerRequest.schemaSearchParams(Query)
    const body = Stream.unwrap(chat.enter(seat, headers["last-event-id"] ?? after)).pipe(
      Stream.merge(heartbeat),
      Stream.map(toServerSentEvent),
      Stream.encodeText
    )
    return HttpServerResponse.stream(body, {
      contentType: "text/event-stream",
      headers: { "cache-control": "no-store" }
    })
  })

  const rooms = Effect.flatMap(chat.rooms, (rooms) => HttpServerResponse.json(Object.fromEntries(rooms)))

  return Layer.mergeAll(
    HttpRouter.add("GET", "/", file("page.html")),
    HttpRouter.add("GET", "/page.css", file("page.css")),
    HttpRouter.add("GET", "/updates", Effect.catch(updates, refuse)),
    HttpRouter.add("GET", "/rooms", rooms),
    post("/say", Message, chat.say),
    post("/typing", Seat, chat.type),
    post("/whisper", Whisper, chat.whisper),
    post("/subject", Schema.Struct({ room: Name, text: Text }), ({ room, text }) => chat.setSubject(room, text))
  )
}))
