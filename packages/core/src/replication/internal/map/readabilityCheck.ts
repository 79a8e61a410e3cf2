/**
 * Reports a map of which this node can read no entry, before the application reads one.
 *
 * One readable entry proves that there is no such problem. So a background fiber searches for one after the first
 * sync, and searches again only when that entry has changed. While there is none, the fiber decodes only the entries
 * that change. A request for the status just reads the result.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Result from "effect/Result"
import type * as Scope from "effect/Scope"
import { toBinaryString } from "../../../internal/encoding/bytes.ts"
import { unreadableData } from "../../../internal/reporting/unreadableDataProblem.ts"
import type { End } from "../../firstSync/syncGate.ts"
import type { StoredEntry } from "../collection/entries.ts"
import type { ChangedEntry } from "../model.ts"
import { findProblemOf, InnerFormat } from "./innerFormat.ts"
import { type makeReader, type MapParts, yieldAfter } from "./reader.ts"

/** `Unchecked` -> `Searching` <-> `Readable`. `reset` returns to `Unchecked`. */
type State =
  | { readonly _tag: "Unchecked" }
  /** No readable entry is known. `changed` has the keys that have changed since the last search began. */
  | { readonly _tag: "Searching"; readonly changed: Set<string> }
  | { readonly _tag: "Readable"; readonly encodedKey: string; readonly encodedValue: string }

export const makeReadabilityCheck = () => {
  const due = Latch.makeUnsafe(true)
  let state: State = { _tag: "Unchecked" }

  const onChanges = (changes: ReadonlyArray<ChangedEntry>): void => {
    if (state._tag === "Searching") {
      for (const { key } of changes) state.changed.add(toBinaryString(key))
    }
    due.openUnsafe()
  }

  /** Starts anew, because the entries or the schema have been replaced. */
  const reset = (): void => {
    state = { _tag: "Unchecked" }
    due.openUnsafe()
  }

  /** Runs until the map or the node ends. */
  const run = Effect.fnUntraced(function*<K, V>(
    { collection: { gate, handle }, id, keys, node, values }: MapParts<K, V>,
    { unreadable }: ReturnType<typeof makeReader<K, V>>
  ): Effect.fn.Return<never, End, Scope.Scope> {
    const inner = yield* InnerFormat
    const { kind, remedy, text } = unreadableData(id, `The schema of ${id} can read none of its entries.`)
    const problems = [{ nodes: [node.id], about: id, message: text, remedy: `${remedy}.` }]
    let isUnreadable = false
    yield* node.status.addProblems({ kind, severity: "Error" }, () => isUnreadable ? problems : [])

    const find = (encodedKey: string): StoredEntry | undefined => handle.collection?.entries.get(encodedKey)

    function* candidatesAfter(before: State): Iterable<StoredEntry | undefined> {
      if (before._tag === "Searching") {
        for (const encodedKey of before.changed) yield find(encodedKey)
        return
      }
      if (before._tag === "Readable") yield find(before.encodedKey)
      yield* handle.collection?.entries.all() ?? []
    }

    const search = Effect.gen(function*() {
      if (state._tag === "Readable" && find(state.encodedKey)?.encodedValue === state.encodedValue) return
      const candidates = candidatesAfter(state)
      state = { _tag: "Searching", changed: new Set() }
      let example: string | undefined
      let count = 0
      for (const entry of candidates) {
        if (++count % yieldAfter === 0) yield* Effect.yieldNow
        if (entry?.encodedValue === undefined) continue
        const { encodedKey, encodedValue } = entry
        const problem = yield* findProblemOf(
          inner,
          Result.flatMap(keys.decode(entry.key), () => values.decode(entry.value!))
        )
        if (problem === undefined) {
          // After a `reset` in the meantime, the next search must not trust this result.
          if (state._tag === "Searching") state = { _tag: "Readable", encodedKey, encodedValue }
          isUnreadable = false
          return
        }
        example ??= unreadable(entry.key, problem).message
      }
      // Only the log has the example, because it can quote the application's data.
      if (example !== undefined && !isUnreadable) node.warn(`${kind} ${id}`, `${text} For example, ${example}`)
      isUnreadable = (isUnreadable || example !== undefined) && handle.size().keys > 0
    })

    while (true) {
      yield* due.await
      // Yield, so that the schema never runs inside the node's state machine.
      yield* Effect.yieldNow
      yield* gate.eventually
      due.closeUnsafe()
      yield* search
      // Pause, so that the writes to a readable map do not each wake this fiber.
      if ((state as State)._tag === "Readable") yield* Effect.sleep("1 second")
    }
  })

  return { onChanges, reset, run }
}
