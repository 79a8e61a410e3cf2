/** The link shortener over HTTP. Each process has all links, so any process can answer any request. */
import { ByteSize, Duration, Effect, Option, Schema } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { Shortener } from "./Shortener.ts"

const secondsPerDay = 24 * 60 * 60

const WebUrl = Schema.URLFromString.check(
  Schema.makeFilter((url) => ["http:", "https:"].includes(url.protocol), { expected: "an http or https URL" })
)
const Lifetime = Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 30 * secondsPerDay }))
const NewLink = Schema.Struct({ url: WebUrl, seconds: Schema.optionalKey(Lifetime) })

// The size of the body is limited, because each process keeps each URL in its memory.
const readNewLink = HttpServerRequest.schemaBodyJson(NewLink).pipe(
  Effect.provideService(HttpServerRequest.MaxBodySize, ByteSize.kibibytes(4))
)
const readPath = HttpRouter.schemaPathParams(Schema.Struct({ code: Schema.String }))

const textResponse = (status: number, text: string) => HttpServerResponse.text(`${text}\n`, { status })

const usage =
  `To shorten a link, POST up to 4 KiB of JSON to /links, such as {"url":"https://effect.website","seconds":60}`

const createLink = Effect.gen(function*() {
  const shortener = yield* Shortener
  const { seconds = secondsPerDay, url } = yield* readNewLink
  const code = yield* shortener.create(url.href, Duration.seconds(seconds))
  return textResponse(201, `/links/${code}`)
})

const visitLink = Effect.gen(function*() {
  const shortener = yield* Shortener
  const { code } = yield* readPath
  return Option.match(yield* shortener.visit(code), {
    onSome: (url) => HttpServerResponse.redirect(url),
    onNone: () => textResponse(404, `The link ${code} does not exist, or has expired.`)
  })
})

const deleteLink = Effect.gen(function*() {
  const shortener = yield* Shortener
  const { code } = yield* readPath
  yield* shortener.remove(code)
  return HttpServerResponse.empty()
})

const showStats = Effect.gen(function*() {
  const shortener = yield* Shortener
  const { links, visits } = yield* shortener.stats
  return textResponse(200, `links: ${links}, visits: ${visits}`)
})

/** Answers with 400 if the request is wrong, and with 503 if the node has a problem, such as a full disk. */
const respondToError = Effect.fn(function*(error: { readonly _tag: string; readonly message: string }) {
  if (error._tag === "SchemaError") return textResponse(400, `${error.message}\n${usage}`)
  if (error._tag === "HttpServerError") return textResponse(400, `The body is too large, or is not JSON.\n${usage}`)
  yield* Effect.logError(`could not answer a request: ${error.message}`)
  return textResponse(503, "The service is not available. Try again later.")
})

export const Routes = HttpRouter.addAll([
  HttpRouter.route("GET", "/", Effect.succeed(textResponse(200, usage))),
  HttpRouter.route("POST", "/links", Effect.catch(createLink, respondToError)),
  HttpRouter.route("GET", "/links/:code", Effect.catch(visitLink, respondToError)),
  HttpRouter.route("DELETE", "/links/:code", Effect.catch(deleteLink, respondToError)),
  HttpRouter.route("GET", "/stats", Effect.catch(showStats, respondToError))
])
