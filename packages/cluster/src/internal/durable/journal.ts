/**
 * The operations of one attempt of a timer. Other handlers run while the timer waits, so the journal applies the
 * operations again to each newer row.
 *
 * That is wrong for an operation that writes a value from an earlier read, such as `update(() => old + 1)`. To find
 * those, the journal compares the result of each operation with its result on the state that the timer has read.
 */
import * as Equal from "effect/Equal"
import * as Predicate from "effect/Predicate"
import { Draft } from "./draft.ts"
import type { Row } from "./row.ts"

/** A state, or a part of it, before and after an operation. */
type Transition<S> = readonly [before: S, after: S]

interface Entry<S> {
  readonly operation: (draft: Draft<S>) => unknown
  /** The transition from the state that the timer has read. Absent if it has read nothing. */
  readonly intended: Transition<S> | undefined
}

const isStruct = (value: unknown): value is Record<string, unknown> =>
  Predicate.isObject(value) && !Equal.isEqual(value)

/** Whether another handler has changed a part of the state, and the operation leaves no trace of that change. */
const overwrites = ([read, intended]: Transition<unknown>, [found, written]: Transition<unknown>): boolean => {
  if (read === intended && found === written || Equal.equals(read, found)) return false
  if (Equal.equals(intended, written)) return true
  if (!isStruct(read) || !isStruct(intended) || !isStruct(found) || !isStruct(written)) return false
  return Object.keys({ ...read, ...found }).some((field) =>
    overwrites([read[field], intended[field]], [found[field], written[field]])
  )
}

export class Journal<S> {
  readonly #entries: Array<Entry<S>> = []
  #draft: Draft<S> | undefined
  /** The last state that the timer has read, with its own later changes. */
  #known: { readonly value: S } | undefined
  /** Whether the newest draft would undo a change of another handler. */
  isStale = false

  /** Returns the draft with all operations so far. */
  draftOn(row: Row<S>): Draft<S> {
    if (this.#draft?.base === row) return this.#draft
    const draft = new Draft(row)
    this.isStale = false
    for (const { intended, operation } of this.#entries) {
      const before = draft.value
      operation(draft)
      this.isStale ||= intended !== undefined && overwrites(intended, [before, draft.value])
    }
    return this.#draft = draft
  }

  read(row: Row<S>): S {
    const { value } = this.draftOn(row)
    this.#known = { value }
    return value
  }

  apply<A>(row: Row<S>, operation: (draft: Draft<S>) => A): A {
    const draft = this.draftOn(row)
    const before = draft.value
    const result = operation(draft)
    const actual: Transition<S> = [before, draft.value]
    const known = this.#known
    const intended = known && (known.value === before ? actual : this.#tryOn(row, known.value, operation))
    this.#entries.push({ operation, intended })
    this.isStale ||= intended !== undefined && overwrites(intended, actual)
    // `update` returns the state, so it also counts as a read
    if (intended !== undefined) this.#known = { value: intended[1] }
    else if (draft.value !== before) this.#known = { value: draft.value }
    return result
  }

  #tryOn(row: Row<S>, value: S, operation: Entry<S>["operation"]): Transition<S> {
    const scratch = new Draft(row)
    scratch.value = value
    operation(scratch)
    return [value, scratch.value]
  }
}
