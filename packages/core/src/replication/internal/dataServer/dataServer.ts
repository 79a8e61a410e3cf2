/** The server of the commands `effect-gossip map` and `backup`. Each open map and CRDT registers its own `DataServer`. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Schema from "effect/Schema"
import type { Scope } from "effect/Scope"
import type { Version } from "../model.ts"
import type { OpenCollection } from "../openCollection.ts"
import { awaitStable } from "../stability/awaitStable.ts"
import { type CollectionLine, nothing, type Outcome, type Request } from "./requests.ts"

/** Its message goes only to the command, because it can contain keys and values. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", { message: Schema.String }) {}

export const refuse = (message: string): Effect.Effect<never, Refused> => Effect.fail(new Refused({ message }))

export const orRefuse = <A, E extends { readonly message: string }>(
  effect: Effect.Effect<A, E>
): Effect.Effect<A, Refused> => Effect.mapError(effect, ({ message }) => new Refused({ message }))

/** Sends lines to the command, and waits while the command reads slowly. */
export type Send = (lines: ReadonlyArray<object>) => Effect.Effect<void>

export type DataServer = (request: Request, send: Send) => Effect.Effect<Outcome, Refused>

/** The result of a request, with the version of its last write if it has written. */
export interface Handled {
  readonly outcome: Outcome
  readonly version?: Version | undefined
}

export type Handle = (
  request: Exclude<Request, { readonly _tag: "AwaitStable" | "CatchUp" }>,
  send: Send
) => Effect.Effect<Handled, Refused>

/** Answers the request `List` for one collection. */
export const describe = (
  { gate, handle }: OpenCollection,
  kind: CollectionLine["kind"],
  send: Send
): Effect.Effect<Handled> => {
  const line: CollectionLine = { name: handle.name, kind, isSynced: gate.isSynced(), keys: handle.size().keys }
  return Effect.as(send([line]), { outcome: nothing })
}

const isWrite = (request: Request): boolean =>
  request._tag === "ImportLines" ? !request.isCheck : ["SetExactly", "Delete", "DeleteAll"].includes(request._tag)

/** Offers a collection to the command until the scope closes. */
export const register = (
  all: Map<string, DataServer>,
  collection: OpenCollection,
  handle: Handle
): Effect.Effect<void, never, Scope> => {
  const { name } = collection.handle
  let lastVersion: Version | undefined

  const logWrite = (exit: Exit.Exit<Handled, Refused>): Effect.Effect<void> => {
    if (Exit.isSuccess(exit)) {
      const { added, deleted, merged, overwritten } = exit.value.outcome
      const counts = `${added} added, ${overwritten} overwritten, ${deleted} deleted, ${merged} merged`
      return Effect.logInfo(`the command effect-gossip has written to ${name}: ${counts}`)
    }
    // An interruption ends only the wait for the store, and does not undo the write.
    if (!Exit.hasInterrupts(exit)) return Effect.void
    return Effect.logInfo(`the command effect-gossip may have written to ${name}: its request was interrupted`)
  }

  const serve: DataServer = Effect.fnUntraced(function*(request, send) {
    if (request._tag === "List") return (yield* handle(request, send)).outcome
    if (!collection.gate.isSynced()) return yield* refuse(`the first sync of ${name} is not complete`)
    if (request._tag === "AwaitStable") {
      if (lastVersion !== undefined) {
        yield* orRefuse(awaitStable(name, collection.progress(lastVersion), { timeout: request.timeout }))
      }
      return nothing
    }
    if (request._tag === "CatchUp") {
      const { _tag } = yield* collection.catchUpWith(request.member)
      return _tag === "Complete" ? nothing : yield* refuse(`it could not fetch all of ${name} from ${request.member}`)
    }
    const handling = handle(request, send)
    const { outcome, version } = yield* isWrite(request) ? Effect.onExit(handling, logWrite) : handling
    lastVersion = version ?? lastVersion
    // A collection that has closed has no entries, so it would seem empty.
    if (collection.isClosed()) return yield* refuse(`${name} has closed`)
    return outcome
  })

  return Effect.asVoid(
    Effect.acquireRelease(Effect.sync(() => all.set(name, serve)), () => Effect.sync(() => all.delete(name)))
  )
}
