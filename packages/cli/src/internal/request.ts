/**
 * Sends one HTTP request to a target (see `targets.ts`).
 *
 * The module uses Node's HTTP client instead of Effect's `HttpClient`, because a request must go to a Unix socket, or
 * to one chosen address of a DNS name.
 */
import * as Effect from "effect/Effect"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import type { Scope } from "effect/Scope"
import type * as Http from "node:http"
import { isIP } from "node:net"
import { Failure } from "./failure.ts"
import type { Target } from "./targets.ts"

const maxExplanationLength = 400

const mebibyte = 1024 * 1024

const statusCodes = {
  ok: 200,
  firstRedirect: 300,
  unauthorized: 401,
  forbidden: 403,
  notFound: 404,
  notImplemented: 501
}

export class RequestError extends Schema.TaggedError<RequestError>()("RequestError", {
  /** The name of the target. */
  target: Schema.String,
  /** The cause of the failure, as a part of a sentence. For example: "the token is missing or wrong". */
  problem: Schema.String,
  isTimeout: Schema.optionalKey(Schema.Boolean),
  /** The HTTP status. It is absent if no complete answer has arrived. */
  status: Schema.optionalKey(Schema.Int),
  /** The beginning of the response body, in which the node explains the error. */
  body: Schema.optionalKey(Schema.String)
}) {}

export interface Request<A> {
  /** Default: GET. */
  readonly method?: "POST"
  readonly path: string
  readonly answer: Schema.Codec<A, unknown>
  /** In milliseconds. */
  readonly timeout: number
  /** Maximum size of the answer. Default: 4. */
  readonly maxMebibytes?: number
}

const optionsOf = (target: Exclude<Target, { readonly _tag: "Unresolved" }>, path: string) => {
  if (target._tag === "Local") return { socketPath: target.socket, path }
  const { address, token, url } = target
  const hasHostName = isIP(url.hostname.replace(/^\[|\]$/g, "")) === 0
  return {
    host: address,
    port: url.port,
    path: url.pathname.replace(/\/$/, "") + path,
    // The connection goes to an IP address, so TLS needs the host name separately.
    ...hasHostName && { servername: url.hostname },
    headers: { host: url.host, ...token && { authorization: `Bearer ${Redacted.value(token).trim()}` } }
  }
}

const toRequestError = (target: Target, { code, message }: NodeJS.ErrnoException): RequestError =>
  new RequestError({
    target: target.name,
    problem: code === "ECONNREFUSED" ? "nothing listens there" : `the request has failed: ${message}`
  })

/** Sends a request, and returns the response as soon as its headers have arrived. The scope closes the connection. */
export const open = (
  target: Target,
  { body, method, path }: Pick<Request<unknown>, "method" | "path"> & { readonly body?: string }
): Effect.Effect<Http.IncomingMessage, RequestError, Scope> =>
  Effect.acquireRelease(
    Effect.callback<Http.IncomingMessage, RequestError>((resume, signal) => {
      if (target._tag === "Unresolved") {
        return resume(Effect.fail(new RequestError({ target: target.name, problem: "its name has no address" })))
      }
      const onError = (error: Error): void => resume(Effect.fail(toRequestError(target, error)))
      const isTls = target._tag === "Remote" && target.url.protocol === "https:"
      const client = isTls ? process.getBuiltinModule("node:https") : process.getBuiltinModule("node:http")
      try {
        const outgoing = client.request({ ...optionsOf(target, path), method, signal, agent: false })
        // The command closes the connection, and not the node. Node.js ends a large request with an empty write, which
        // fails with EPIPE if the node has already answered and closed. The answer would then be lost.
        if (body !== undefined) outgoing.setHeader("connection", "keep-alive")
        outgoing.on("response", (response) => resume(Effect.succeed(response))).on("error", onError).end(body)
      } catch (error) {
        onError(error as Error)
      }
    }),
    (response) => Effect.sync(() => response.destroy()),
    { interruptible: true }
  )

const exchange = Effect.fnUntraced(function*(target: Target, request: Request<unknown>) {
  const { maxMebibytes = 4 } = request
  const response = yield* open(target, request)
  const chunks: Array<Buffer> = []
  let size = 0
  const read = async (): Promise<void> => {
    for await (const chunk of response) {
      size += chunk.length
      if (size > maxMebibytes * mebibyte) return
      chunks.push(chunk)
    }
  }
  yield* Effect.tryPromise({ try: read, catch: (error) => toRequestError(target, error as Error) })
  if (size > maxMebibytes * mebibyte) {
    return yield* new RequestError({ target: target.name, problem: `its answer is larger than ${maxMebibytes} MiB` })
  }
  return { status: response.statusCode!, body: `${Buffer.concat(chunks)}` }
}, Effect.scoped)

/**
 * Returns the body of a successful answer. The function follows no redirect, so the token reaches only the given host.
 */
export const fetchBody = Effect.fnUntraced(function*(target: Target, request: Request<unknown>) {
  const problem = `it has not answered within ${request.timeout / 1000} s`
  const { body, status } = yield* Effect.timeoutOrElse(exchange(target, request), {
    duration: request.timeout,
    orElse: () => Effect.fail(new RequestError({ target: target.name, problem, isTimeout: true }))
  })
  if (status < statusCodes.firstRedirect) return body
  const explanation = body.slice(0, maxExplanationLength).trim()
  return yield* new RequestError({
    target: target.name,
    problem: status === statusCodes.unauthorized
      ? "the token is missing or wrong"
      : `it has answered with the HTTP status ${status}`,
    status,
    body: explanation
  })
})

/** Decodes the JSON of an answer. An empty body counts as `null`. */
export const decodeBody = <A>(target: Target, { answer }: Request<A>, body: string) =>
  Effect.mapError(
    Schema.decodeEffect(Schema.fromJsonString(answer))(body || "null"),
    () => new RequestError({ target: target.name, problem: "its answer is invalid", status: statusCodes.ok })
  )

export const send = <A>(target: Target, request: Request<A>): Effect.Effect<A, RequestError> =>
  Effect.flatMap(fetchBody(target, request), (body) => decodeBody(target, request, body))

const remedyOf = ({ body, isTimeout, status }: RequestError): string => {
  if (status === statusCodes.unauthorized) return "Set GOSSIP_HTTP_TOKEN to the token of the nodes."
  const bodyNamesRemedy = status === statusCodes.forbidden || status === statusCodes.notImplemented
  if (bodyNamesRemedy && body) return body
  if (isTimeout) return "Check that the process runs, is not frozen, and can be reached. Or raise --timeout."
  if (status === undefined) {
    return "Check that the process runs, and read its log. If you pass --url, check the host and the port."
  }
  return "Check that --url has the GOSSIP_HTTP_PORT of the node, or the port and the prefix of GossipHttp, and that the "
    + "node has this release."
}

/** Converts a failed request into the `Failure` that ends the command, with advice for the user. */
export const toFailure = (error: RequestError): Failure =>
  new Failure({ reason: "NoAnswer", error: `Cannot ask ${error.target}: ${error.problem}.`, remedy: remedyOf(error) })
