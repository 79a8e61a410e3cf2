/** The parts of the dashboard's HTTP API that the server and the page share. */
import * as Overview from "@effect-gossip/core/Overview"
import * as Schema from "effect/Schema"

/** The body of `GET api/overview`. */
export const Answer = Schema.Struct({
  overview: Overview.Document,
  /** Whether the server has the route `POST api/propagation`. */
  canMeasure: Schema.Boolean
})

export type Answer = typeof Answer.Type

/**
 * The page sends this header with a request for a measurement. It protects against cross-site request forgery: a page
 * of another origin cannot send a custom header unless the server allows that through CORS.
 */
export const intentHeader = "x-effect-gossip-dashboard"
