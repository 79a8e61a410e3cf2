/**
 * The access of one process to the store. It batches the operations of all entities, and repeats failed attempts.
 *
 * A **claim** makes this process the owner of an entity's row. A **receipt** is the stored reply of a call with an
 * idempotency key.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Effect from "effect/Effect"
import type { Claim, EntityStore, StoredEvent, Write } from "../../EntityStore.ts"
import { fail } from "../messages/answers.ts"
import { StoreUnavailable } from "../messages/errors.ts"
import { makeIds } from "../names.ts"
import * as Batches from "./batches.ts"

type Store = EntityStore["Service"]

/** Sorts a batch by key. All processes then lock rows in the same order, so their statements cannot deadlock. */
const sorted = <A extends { readonly key: string }>(inputs: ReadonlyArray<A>) =>
  inputs.toSorted((a, b) => a.key < b.key ? -1 : 1)

const sizeOfWrite = ({ calls, events, receipts, value }: Write) =>
  [...events, ...receipts].reduce((size, record) => size + record.value.length, value.length + calls.length)

const asEffect =
  <I extends { readonly key: string }, O>({ submit }: Batches.Batches<I, O>) => (input: I, timeout: number) =>
    Effect.callback<O, PersistenceError>((resume) => {
      let isWanted = true
      submit({
        key: input.key,
        timeout,
        input: () => isWanted ? input : undefined,
        onResult: (output) => resume(Effect.succeed(output)),
        onGiveUp: () => resume(fail(new StoreUnavailable({ entity: input.key })))
      })
      return Effect.sync(() => {
        isWanted = false
      })
    })

export const make = Effect.fnUntraced(function*(store: Store) {
  const newId = yield* makeIds

  const blockedKeys = new Set<string>()

  const claims = yield* Batches.make({
    blockedKeys,
    maxJobs: 256,
    run: Effect.fnUntraced(function*(inputs: ReadonlyArray<Claim>) {
      // Use a new fencing token for each attempt. Suppose that all attempts had the same token, and that a delayed one
      // reached the store after another runner had claimed the row. That attempt would restore this runner's token, and
      // this runner could then overwrite the newer state.
      const owner = newId()
      const rows = new Map((yield* store.claim(sorted(inputs), owner)).map((row) => [row.key, row]))
      return ({ key }: Claim) => ({ ...rows.get(key)!, owner })
    })
  })

  const writes = yield* Batches.make({
    blockedKeys,
    maxJobs: 256,
    sizeOf: sizeOfWrite,
    run: (inputs: ReadonlyArray<Write>) =>
      Effect.map(store.write(sorted(inputs)), (keys) => {
        const written = new Set(keys)
        return ({ key }: Write) => written.has(key)
      })
  })

  const receipts = yield* Batches.make<Parameters<Store["receipts"]>[0][number], string | undefined>({
    maxJobs: 256,
    run: (inputs) =>
      Effect.map(
        store.receipts(inputs),
        (found) => (query) => found.find(({ id, key }) => key === query.key && id === query.id)?.value
      )
  })

  const events = yield* Batches.make<Parameters<Store["events"]>[0], ReadonlyArray<StoredEvent>>({
    maxJobs: 4,
    run: (inputs) =>
      Effect.map(
        Effect.forEach(inputs, store.events, { concurrency: "unbounded" }),
        (pages) => (query) => pages[inputs.indexOf(query)] ?? []
      )
  })

  return { newId, writes, receipts, claim: asEffect(claims), events: asEffect(events) }
})

export type StoreClient = Effect.Success<ReturnType<typeof make>>
