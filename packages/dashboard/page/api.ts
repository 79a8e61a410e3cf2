/** The requests of the page. Their paths are relative to the page, so they work behind any prefix or proxy. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { Answer, intentHeader } from "../src/internal/answer.ts"
import { revealInvisible } from "./format.ts"

export class RequestError extends Schema.TaggedError<RequestError>()("RequestError", {
  reason: Schema.Literals(["Unauthorized", "Unreachable", "Refused", "Unreadable"]),
  message: Schema.String
}) {}

const unreachable = () =>
  new RequestError({ reason: "Unreachable", message: "The server of this page does not answer." })

/**
 * Leaves out a token that no server can have, so that the server answers as for any wrong token. A header may be unable
 * to carry such a token, and the request would then fail as if the server were down.
 */
const authorizationOf = (token: string): Record<string, string> =>
  /^[!-~]{1,512}$/.test(token.trim()) ? { authorization: `Bearer ${token.trim()}` } : {}

const request = Effect.fnUntraced(function*(method: "GET" | "POST", path: string, token: string) {
  // the origin is explicit, because a path that starts with `//` would name another host
  const url = `${location.origin}${location.pathname.replace(/\/?$/, "/")}api/${path}`
  const headers = { [intentHeader]: "1", ...authorizationOf(token) }
  const { ok, status, text } = yield* Effect.tryPromise({
    try: async (signal) => {
      const response = await fetch(url, { method, headers, signal })
      return { ok: response.ok, status: response.status, text: await response.text() }
    },
    catch: unreachable
  }).pipe(Effect.timeoutOrElse({ duration: "30 seconds", orElse: () => Effect.fail(unreachable()) }))
  if (ok) return text
  // a proxy answers with a whole document
  const isSentence = text !== "" && !/^\s*[<{]/.test(text)
  return yield* new RequestError({
    reason: status === 401 ? "Unauthorized" : "Refused",
    message: isSentence ? revealInvisible(text.slice(0, 300)) : `The server has answered with status ${status}.`
  })
})

const decode = Schema.decodeEffect(Schema.fromJsonString(Answer))

export const fetchOverview = (token: string): Effect.Effect<Answer, RequestError> =>
  Effect.flatMap(request("GET", "overview", token), (text) =>
    Effect.catchCause(
      decode(revealInvisible(text)),
      () => new RequestError({ reason: "Unreadable", message: "This page cannot read the answer. Reload the page." })
    ))

export const requestMeasurement = (token: string): Effect.Effect<void, RequestError> =>
  Effect.asVoid(request("POST", "propagation", token))
