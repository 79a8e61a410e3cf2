/** The stored values of one cache. An invalidation voids the running lookups of its keys, so they store nothing. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Persistable from "effect/persistence/Persistable"
import type { PersistenceStore } from "effect/persistence/Persistence"
import * as PrimaryKey from "effect/PrimaryKey"
import type * as Schema from "effect/Schema"

/** Some primary keys, or all of them. */
export type Selection = ReadonlySet<string> | "All"

export const selects = (selection: Selection, id: string): boolean => selection === "All" || selection.has(id)

/** Maximum number of written keys that a new node remembers. */
const maxWritten = 10_000

export const make = (store: PersistenceStore) => {
  const valid = new Set<{ readonly id: string }>()
  let written: Set<string> | undefined = new Set()

  // the store reads only the primary key of a request
  const removeOne = (id: string) => store.remove({ [PrimaryKey.symbol]: () => id } as Persistable.Any)

  return {
    /** Returns the stored result, or runs the lookup and stores its result. */
    load: Effect.fnUntraced(function*<A, E, R>(request: Persistable.Any, lookup: Effect.Effect<A, E, R>) {
      // the type of Effect's cache already requires the services of these schemas
      const key = request as Persistable.Persistable<Schema.Codec<A, unknown>, Schema.Codec<E, unknown>>
      const run = { id: PrimaryKey.value(key) }
      const write = (result: Exit.Exit<A, E>) => {
        if (!valid.has(run) || Exit.hasInterrupts(result)) return Effect.void
        if (written !== undefined && written.add(run.id).size > maxWritten) written = undefined
        // a removal can overtake the write
        return Effect.onExit(store.set(key, result), () => valid.has(run) ? Effect.void : removeOne(run.id))
      }
      valid.add(run)
      return yield* store.get(key).pipe(
        Effect.catchTag("SchemaError", () => Effect.undefined),
        Effect.flatMap((stored) => stored ?? Effect.flatten(Effect.tap(Effect.exit(lookup), write))),
        Effect.ensuring(Effect.sync(() => valid.delete(run)))
      )
    }),

    voidLookups: (selection: Selection): void => {
      for (const run of valid) if (selects(selection, run.id)) valid.delete(run)
    },

    /** Limits a selection to the keys that this process has written, if it still knows them. */
    writtenOf: (selection: Selection): Selection => {
      const own = written
      if (own === undefined) return selection
      return new Set(selection === "All" ? own : [...selection].filter((id) => own.has(id)))
    },

    remove: (selection: Selection) =>
      selection === "All" ? store.clear : Effect.forEach(selection, removeOne, { concurrency: 16, discard: true })
  }
}
