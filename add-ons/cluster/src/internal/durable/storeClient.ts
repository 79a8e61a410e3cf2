/**
 * The access of one process to the store. It batches the operations of all entities, and repeats failed attempts.
 *
 * `README.md` defines the terms _claim_, _receipt_ and _store batch_.
 *
 * Each kind of operation has its own store batches (see `batches.ts`). Their function `run` makes one attempt, and
 * returns a function that finds the result for each input of the batch.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Effect from "effect/Effect"
import type { Claim, EntityStore, StoredEvent, Write } from "../../EntityStore.ts"
import { fail } from "../messages/answers.ts"
import { StoreUnavailable } from "../messages/errors.ts"
import { makeIds } from "../names.ts"
import * as Batches from "./batches.ts"

type Store = EntityStore["Service"]
type ReceiptQuery = Parameters<Store["receipts"]>[0][number]
type EventQuery = Parameters<Store["events"]>[0]

/** The maximum number of claims, writes or receipt queries in one batch. */
const maxBatchLength = 256

/** The store reads the events of only one entity in each query. So such a batch consists of concurrent queries. */
const maxEventQueries = 4

/** Sorts a batch by key. All processes then lock rows in the same order, so their statements cannot deadlock. */
const sorted = <A extends { readonly key: string }>(inputs: ReadonlyArray<A>) =>
  inputs.toSorted((a, b) => a.key < b.key ? -1 : 1)

const sizeOfWrite = ({ calls, events, receipts, value }: Write) =>
  [...events, ...receipts].reduce((size, record) => size + record.value.length, value.length + calls.length)

/** Turns `submit` into an effect that waits for the result. An interruption cancels all further attempts. */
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

  /** The rows that seem to be locked in the database. Such a lock blocks both claims and writes. */
  const blockedKeys = new Set<string>()

  const claims = yield* Batches.make({
    blockedKeys,
    maxJobs: maxBatchLength,
    run: Effect.fnUntraced(function*(inputs: ReadonlyArray<Claim>) {
      // Use a new fencing token for each attempt. Suppose that all attempts had the same token, and that a delayed one
      // reached the store after another runner had claimed the row. That attempt would restore this runner's token, and
      // this runner could then overwrite the newer state.
      const owner = newId()
      const claimed = yield* store.claim(sorted(inputs), owner)
      const rows = new Map(claimed.map((row) => [row.key, row]))
      return ({ key }: Claim) => ({ ...rows.get(key)!, owner })
    })
  })

  const writes = yield* Batches.make({
    blockedKeys,
    maxJobs: maxBatchLength,
    sizeOf: sizeOfWrite,
    run: (inputs: ReadonlyArray<Write>) =>
      Effect.map(store.write(sorted(inputs)), (keys) => {
        const written = new Set(keys)
        return ({ key }: Write) => written.has(key)
      })
  })

  const receipts = yield* Batches.make<ReceiptQuery, string | undefined>({
    maxJobs: maxBatchLength,
    run: (inputs) =>
      Effect.map(
        store.receipts(inputs),
        (found) => (query) => found.find(({ id, key }) => key === query.key && id === query.id)?.value
      )
  })

  const events = yield* Batches.make<EventQuery, ReadonlyArray<StoredEvent>>({
    maxJobs: maxEventQueries,
    run: (inputs) =>
      Effect.map(
        Effect.forEach(inputs, store.events, { concurrency: "unbounded" }),
        (pages) => (query) => pages[inputs.indexOf(query)] ?? []
      )
  })

  return { newId, writes, receipts, claim: asEffect(claims), events: asEffect(events) }
})

export type StoreClient = Effect.Success<ReturnType<typeof make>>
