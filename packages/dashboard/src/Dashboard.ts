/**
 * A read-only page that shows an `Overview` of a cluster. The page is prebuilt, and loads nothing from other hosts.
 *
 * | route, after the prefix | response                                                            |
 * | ----------------------- | ------------------------------------------------------------------- |
 * | `GET /`                 | the page. It contains no data                                       |
 * | `GET /api/overview`     | the data that the page shows, or 503 with a reason                  |
 * | `POST /api/propagation` | measures the propagation time once, if the source has a way to do so |
 *
 * @since 0.1.0
 */
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as OptionSchema from "@effect-gossip/core/OptionSchema"
import type { Overview } from "@effect-gossip/core/Overview"
import * as Effect from "effect/Effect"
import * as HttpRouter from "effect/http/HttpRouter"
import type * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import { type Answer, intentHeader } from "./internal/answer.ts"

/**
 * Options of the dashboard.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /** The path of the page. With `""`, the page is at the root of the server. Default: `/dashboard`. */
  prefix: OptionSchema.withDefault(
    Schema.String.check(Schema.isPattern(/^(\/[^/?#*:]+)*$/, { expected: "a path such as /dashboard" })),
    "/dashboard"
  )
})

/**
 * @category options
 * @since 0.1.0
 */
export type Options = typeof Options.Encoded

/**
 * The origin of the data. If an effect fails, the page shows the `message` of its error.
 *
 * @category models
 * @since 0.1.0
 */
export interface Source<R = never> {
  /** Runs only while a page is open. All pages share a result for half a second. */
  readonly overview: Effect.Effect<Overview, { readonly message: string }, R>
  /**
   * Measures the propagation time, so that a later overview contains the result. It runs when a user presses the button,
   * and all pages share a run for one second. Without it, the page has no such button.
   */
  readonly measure?: Effect.Effect<unknown, { readonly message: string }, R> | undefined
}

const headers = { "cache-control": "no-store", "x-content-type-options": "nosniff", "referrer-policy": "no-referrer" }

const unavailable = ({ message }: { readonly message: string }) =>
  Effect.succeed(HttpServerResponse.text(message, { status: 503, headers }))

const page = Effect.map(
  Effect.promise(() => import("./internal/page.ts").then(({ load }) => load())),
  ({ html, policy }) =>
    HttpServerResponse.text(html, {
      contentType: "text/html; charset=utf-8",
      headers: { ...headers, "content-security-policy": policy }
    })
)

/**
 * Adds the dashboard to a router, with data from any source. Fails with `InvalidOption`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerFrom = <R = never>(
  source: Source<R>,
  options: Options = {}
): Layer.Layer<never, GossipError, HttpRouter.HttpRouter | R> =>
  Layer.unwrap(Effect.gen(function*() {
    const { prefix } = yield* OptionSchema.decode(Options, options)
    const context = yield* Effect.context<R>()
    const canMeasure = source.measure !== undefined

    const overview = yield* source.overview.pipe(
      Effect.map((overview) => HttpServerResponse.jsonUnsafe({ overview, canMeasure } satisfies Answer, { headers })),
      Effect.catch(unavailable),
      Effect.provideContext(context),
      Effect.cachedWithTTL("500 millis")
    )
    const measured = yield* (source.measure ?? Effect.void).pipe(
      Effect.as(HttpServerResponse.empty({ headers })),
      Effect.catch(unavailable),
      Effect.provideContext(context),
      Effect.cachedWithTTL("1 second")
    )
    const measure = (request: HttpServerRequest.HttpServerRequest) =>
      request.headers[intentHeader] === undefined
        ? Effect.succeed(HttpServerResponse.text(`the header ${intentHeader} is missing`, { status: 400, headers }))
        : measured

    return HttpRouter.addAll([
      HttpRouter.route("GET", "/", yield* Effect.cached(page)),
      HttpRouter.route("GET", "/api/overview", overview),
      ...canMeasure ? [HttpRouter.route("POST", "/api/propagation", measure)] : []
    ], { prefix })
  }))
