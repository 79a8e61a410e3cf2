/** Shows what the application's code can see of a request, wherever the library runs that code. */
import { Context, Deferred, Effect, type Fiber, Option, References, Schema, Tracer } from "effect"
import { Headers } from "effect/http"
import { RpcClient } from "effect/rpc"
import { SqlClient } from "effect/sql"

/** The service that each request has for itself. */
export class Session extends Context.Service<Session, { readonly user: string }>()(
  "@effect-gossip/add-ons/tests/webApplication/witness/Session"
) {}

const User = Schema.NullOr(Schema.String)

/** Each field but `database` names the user from whose request something comes. */
export const View = Schema.Struct({
  database: Schema.String,
  transaction: User,
  session: User,
  trace: User,
  logAnnotation: User,
  /** The header that a call from here would get from `RpcClient.withHeaders`. */
  outgoingHeader: User,
  /** The header that a handler has got from the `RpcClient.withHeaders` of its caller. */
  incomingHeader: User,
  /** The header that a handler has got from the client middleware of its caller. */
  signature: User
})
export type View = typeof View.Type

interface EndedRequest {
  readonly call: string
  readonly transaction: SqlClient.SqlClient["transactionService"]
}

/** The traces of an ended request that a fiber still had. */
interface Remnant {
  readonly call: string
  readonly hasTransaction: boolean
}

export const makeWitness = () => {
  const views = new Map<string, Deferred.Deferred<View>>()
  const ended = new WeakMap<Session["Service"], EndedRequest>()
  const remnants = new Map<number, Remnant>()

  const inspect = ({ context, id }: Fiber.Fiber<unknown, unknown>): void => {
    const session = Context.getOrUndefined(context, Session)
    const request = session && ended.get(session)
    if (request === undefined || remnants.get(id)?.hasTransaction) return
    remnants.set(id, {
      call: request.call,
      hasTransaction: Option.isSome(Context.getOption(context, request.transaction))
    })
  }

  return {
    viewAt: (event: string) => views.getOrInsertComputed(event, () => Deferred.makeUnsafe()),
    /** The user of each request, by the id of its trace. */
    traces: new Map<string, string>(),
    ended,
    /** The fibers that have run with the session of a request after its end, by their ids. */
    remnants,
    /** Runs as the last step in the transaction of a request. */
    beforeEnd: (_user: string): Effect.Effect<void> => Effect.void,
    tracer: Tracer.make({
      span: (options) => new Tracer.NativeSpan(options),
      // Effect calls this function for each step of each fiber, also for those of the library.
      context: (primitive, fiber) => {
        inspect(fiber)
        return primitive["~effect/Effect/evaluate"](fiber)
      }
    })
  }
}

export class Witness extends Context.Service<Witness, ReturnType<typeof makeWitness>>()(
  "@effect-gossip/add-ons/tests/webApplication/witness"
) {}

/** Returns the view of a handler whose call has these headers. */
export const lookWith = Effect.fnUntraced(function*(headers: Headers.Headers) {
  const { traces } = yield* Witness
  const sql = yield* SqlClient.SqlClient
  const [row] = yield* sql<Pick<View, "database" | "transaction">>`
    SELECT current_database()::text AS database, nullif(current_setting('shop.customer', true), '') AS transaction`
  const session = Option.getOrUndefined(yield* Effect.serviceOption(Session))
  const span = Option.getOrUndefined(yield* Effect.serviceOption(Tracer.ParentSpan))
  const annotations = yield* References.CurrentLogAnnotations
  const outgoing = yield* RpcClient.CurrentHeaders
  return yield* Schema.decodeUnknownEffect(View)({
    ...row,
    session: session?.user ?? null,
    trace: (span && traces.get(span.traceId)) ?? null,
    logAnnotation: annotations["user"] ?? null,
    outgoingHeader: outgoing["x-user"] ?? null,
    incomingHeader: headers["x-user"] ?? null,
    signature: headers["x-signature"] ?? null
  })
}, Effect.orDie)

/** Returns the view of the current fiber. */
export const look = lookWith(Headers.empty)

/** Gives the view of the current fiber to the test, for code that answers no request. */
export const report = (event: string, headers: Headers.Headers = Headers.empty) =>
  Witness.use(({ viewAt }) => Effect.asVoid(Deferred.into(lookWith(headers), viewAt(event))))
