/** A guestbook with live updates and a rate limit. This file uses only Effect's own services. */
import { Effect, Layer, Schema, Stream } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { SqlClient } from "effect/sql"
import * as Path from "node:path"

const Note = Schema.Struct({ text: Schema.Trim.check(Schema.isBetweenLength(1, 200)) })

/** The routes of one process. Each note records the `name` of the process that received it. */
export const routes = (name: string) =>
  Layer.unwrap(Effect.gen(function*() {
    const sql = yield* SqlClient.SqlClient
    const limiter = yield* RateLimiter.RateLimiter
    yield* sql`CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text TEXT, process TEXT)`

    // the query runs again after each invalidation of "notes"
    const events = sql.reactive(["notes"], sql`SELECT text, process FROM notes ORDER BY id DESC LIMIT 20`).pipe(
      Stream.map((notes) => `data: ${JSON.stringify({ name, notes })}\n\n`),
      Stream.encodeText
    )

    const addNote = Effect.gen(function*() {
      const { text } = yield* HttpServerRequest.schemaBodyJson(Note)
      const { remaining } = yield* limiter.consume({ key: "notes", limit: 5, window: "1 minute" })
      const insert = sql`INSERT INTO notes (text, process) VALUES (${text}, ${name})`
      yield* sql.withTransaction(Reactivity.mutation(insert, ["notes"]))
      return HttpServerResponse.text(`Saved. Notes left in this minute: ${remaining}.`)
    }).pipe(Effect.catchTags({
      SchemaError: () => Effect.succeed(HttpServerResponse.text("Write 1 to 200 characters.", { status: 400 })),
      RateLimiterError: () =>
        Effect.succeed(HttpServerResponse.text("The limit is 5 notes per minute.", { status: 429 }))
    }))

    return Layer.mergeAll(
      HttpRouter.add("GET", "/", HttpServerResponse.file(Path.join(import.meta.dirname, "page.html"))),
      HttpRouter.add("GET", "/notes", HttpServerResponse.stream(events, { contentType: "text/event-stream" })),
      HttpRouter.add("POST", "/notes", addNote)
    )
  }))
