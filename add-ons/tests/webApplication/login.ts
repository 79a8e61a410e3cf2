/** The surroundings of each request: its user, its headers for further calls, and its transaction. */
import { Data, Effect, Layer } from "effect"
import { Headers } from "effect/http"
import { RpcClient, RpcMiddleware } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { Session, Witness } from "./witness.ts"
import { signAs } from "./worker.ts"

export class Login extends RpcMiddleware.Service<Login, { provides: Session }>()("shop/Login") {}

/** The browser's side. A dry run gets its answer, but its transaction rolls back. */
export const logInAs = (user: string, isDryRun: boolean) =>
  RpcMiddleware.layerClient(Login, ({ next, request }) => {
    const headers = Headers.setAll(request.headers, { authorization: user, "x-dry-run": String(isDryRun) })
    return next({ ...request, headers })
  })

class DryRun extends Data.TaggedError("DryRun")<{ readonly answer: RpcMiddleware.SuccessValue }> {}

export const LoginLive = Layer.effect(
  Login,
  Effect.gen(function*() {
    const sql = yield* SqlClient.SqlClient
    const witness = yield* Witness
    return Login.of((handler, { headers, rpc }) => {
      const user = headers["authorization"]!
      const session = Session.of({ user })
      const request = Effect.gen(function*() {
        const { traceId } = yield* Effect.orDie(Effect.currentSpan)
        witness.traces.set(traceId, user)
        // The setting lasts until the end of the transaction.
        yield* Effect.orDie(sql`SELECT set_config('shop.customer', ${user}, true)`)
        yield* Effect.orDie(sql`INSERT INTO requests VALUES (${user})`)
        const answer = yield* handler
        yield* witness.beforeEnd(user)
        return headers["x-dry-run"] === "true" ? yield* new DryRun({ answer }) : answer
      })
      return sql.withTransaction(request).pipe(
        Effect.catchTags({ DryRun: ({ answer }) => Effect.succeed(answer), SqlError: Effect.die }),
        Effect.provide(signAs(user)),
        RpcClient.withHeaders({ "x-user": user }),
        Effect.annotateLogs({ user }),
        Effect.provideService(Session, session),
        Effect.withSpan("request"),
        Effect.ensuring(
          Effect.sync(() => witness.ended.set(session, { call: rpc._tag, transaction: sql.transactionService }))
        )
      )
    })
  })
)
