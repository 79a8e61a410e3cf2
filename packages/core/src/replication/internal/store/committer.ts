/** Stores the commits of a collection, one after another. */
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Schedule from "effect/Schedule"
import { fail, type NotStored, type ReplicationError, StoreFailed } from "../../errors.ts"
import type { CollectionStore } from "../../ReplicaStore.ts"
import type { Commit, CommitResult } from "../model.ts"

const retries = Schedule.min([Schedule.exponential(100), Schedule.spaced("1 second")])

/**
 * Starts a fiber that stores commits until the scope closes. Returns a function that adds a commit. A commit that fails
 * is retried until it succeeds.
 *
 * @param done calls `commit.done` inside the node's state machine
 */
export const makeCommitter = Effect.fnUntraced(function*(
  collection: string,
  store: CollectionStore,
  done: (commit: Commit, result: CommitResult) => Effect.Effect<void>,
  onFailure: (error: ReplicationError<NotStored>) => void
) {
  const waiting = yield* Queue.unbounded<Commit>()
  const run = (commit: Commit) =>
    Effect.suspend(() => store.commit({ puts: commit.puts, removes: commit.removes, meta: commit.metadata })).pipe(
      // a defect in the store must not end this loop
      Effect.catchDefect((cause) => fail(new StoreFailed({ collection, operation: "commit", cause }))),
      Effect.tapError((error) => {
        onFailure(error)
        return done(commit, { _tag: "NotStored", reason: error.reason })
      }),
      Effect.retry(retries),
      Effect.andThen(done(commit, { _tag: "Stored" }))
    )
  yield* Effect.forkScoped(Effect.forever(Effect.flatMap(Queue.take(waiting), run)))
  return (commit: Commit): void => {
    Queue.offerUnsafe(waiting, commit)
  }
})
