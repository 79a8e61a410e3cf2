/**
 * Answers the commands `effect-gossip map` and `effect-gossip backup`. Only the local socket has these routes, because only
 * the node's user can open that socket. The token of an HTTP port is also the dashboard's password, and must not reach values.
 */
import { DataRequests, findDataServer, listDataServers } from "@effect-gossip/core/internal"
import { Overview } from "@effect-gossip/core/Overview"
import type { Replication } from "@effect-gossip/core/Replication"
import { Status } from "@effect-gossip/core/Status"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type * as Http from "node:http"
import { text } from "node:stream/consumers"

const decodeRequest = Schema.decodeOption(Schema.fromJsonString(DataRequests.Request))

const refused = (problem: string): DataRequests.Ending => ({ ending: "Refused", problem })

const answerRequest = Effect.fnUntraced(function*(incoming: Http.IncomingMessage, response: Http.ServerResponse) {
  const send = (lines: ReadonlyArray<object>): Effect.Effect<void> =>
    Effect.callback((resume) => {
      response.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(""), () => resume(Effect.void))
    })

  const ending = yield* Effect.gen(
    function*(): Effect.fn.Return<DataRequests.Ending, { readonly message: string }, Replication> {
      const request = Option.getOrUndefined(decodeRequest(yield* Effect.promise(() => text(incoming))))
      if (request === undefined) return refused("the command is of another release. Use that of the node's release")
      if (request._tag === "List") {
        for (const serve of yield* listDataServers()) yield* serve(request, send)
        return { ending: "Done", outcome: DataRequests.nothing }
      }
      const serve = yield* findDataServer(request.name)
      if (serve === undefined) return refused(`the node does not have ${request.name} open`)
      response.flushHeaders()
      return { ending: "Done", outcome: yield* serve(request, send) }
    }
  ).pipe(
    Effect.catch(({ message }) => Effect.succeed(refused(message))),
    // Send a defect to the command, and not to the log, because it can contain a value.
    Effect.catchDefect((defect) => Effect.succeed(refused(Cause.pretty(Cause.die(defect)))))
  )
  response.end(`${JSON.stringify(ending)}\n`)
})

const sendJson = <R>(
  response: Http.ServerResponse,
  read: Effect.Effect<object, never, R>
): Effect.Effect<void, never, R> =>
  Effect.map(read, (json) => {
    response.setHeader("content-type", "application/json").end(JSON.stringify(json))
  })

/**
 * Returns the effect that answers a request, if the request is for one of these routes. `/status` and `/overview`
 * are answered here, because the first use of `GossipHttp` pauses the node while it loads Effect's HTTP modules.
 */
export const route = (
  incoming: Http.IncomingMessage,
  response: Http.ServerResponse
): Effect.Effect<void, never, Replication | Status | Overview> | undefined => {
  switch (`${incoming.method} ${incoming.url}`) {
    case "POST /data":
      return answerRequest(incoming, response)
    case "GET /status":
      return sendJson(response, Status.use(({ get }) => get))
    case "GET /overview":
      return sendJson(response, Overview.use(({ get }) => get))
    default:
      return undefined
  }
}
