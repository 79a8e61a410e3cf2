/**
 * Answers the commands `effect-gossip map` and `effect-gossip backup`. Only the local socket has this route, because only
 * the node's user can open that socket. The token of an HTTP port is also the dashboard's password, and must not reach values.
 */
import { DataRequests, findAccess } from "@effect-gossip/core/internal"
import type { Replication } from "@effect-gossip/core/Replication"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type * as Http from "node:http"
import { text } from "node:stream/consumers"

const decodeRequest = Schema.decodeEffect(Schema.fromJsonString(DataRequests.Request))

const refused = (problem: string): DataRequests.Ending => ({ ending: "Refused", problem })

export const answer = Effect.fnUntraced(function*(incoming: Http.IncomingMessage, response: Http.ServerResponse) {
  const send = (lines: ReadonlyArray<object>): Effect.Effect<void> =>
    Effect.callback((resume) => {
      response.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(""), () => resume(Effect.void))
    })

  const ending = yield* Effect.gen(
    function*(): Effect.fn.Return<DataRequests.Ending, { readonly message: string }, Replication> {
      const request = yield* decodeRequest(yield* Effect.promise(() => text(incoming)))
      const access = yield* findAccess(request.name)
      if (access === undefined) return refused(`the node does not have ${request.name} open`)
      response.flushHeaders()
      return { ending: "Done", outcome: yield* access(request, send) }
    }
  ).pipe(
    Effect.catch(({ message }) => Effect.succeed(refused(message))),
    // Send a defect to the command, and not to the log, because it can contain a value.
    Effect.catchDefect((defect) => Effect.succeed(refused(Cause.pretty(Cause.die(defect)))))
  )
  response.end(`${JSON.stringify(ending)}\n`)
})
