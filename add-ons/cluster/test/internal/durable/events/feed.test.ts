/** The feed with a scripted entity, which decides when the shared stream learns of a change. */
import { assert, it } from "@effect/vitest"
import { Effect, Stream } from "effect"
import { Sharding } from "effect/cluster"
import { makeStreams } from "../../../../src/internal/durable/events/feed.ts"
import { Read, Snapshot, Watch } from "../../../../src/internal/messages/protocol.ts"
import { advance } from "../alone.ts"

it.effect("a follower gets one gap if it learns of lost commits before the shared stream does", () =>
  Effect.gen(function*() {
    const events = [2, 3, 4].map((position) => ({ cursor: `e-${position}`, value: "null" }))
    // The stream delivers the events 2 to 4 of 5, and then stalls. Meanwhile, the database has lost them.
    const client = {
      [Watch._tag]: () => Stream.concat(Stream.make({ after: "e-1", events, head: "e-5" }), Stream.never),
      [Snapshot._tag]: () => Effect.succeed({ cursor: "e-1", state: "null" }),
      [Read._tag]: ({ after }: { readonly after: string }) =>
        Effect.succeed(after === "e-1" ? { after, events: [], head: after } : null)
    }
    const sharding = { makeClient: () => Effect.succeed(() => client) }
    const { follow } = makeStreams({ type: "Box" } as never, { initial: () => 0 } as never)

    const seen: Array<string> = []
    yield* Stream.take(follow("a"), 100).pipe(
      Stream.runForEach(({ _tag, cursor }) => Effect.sync(() => seen.push(_tag === "Gap" ? _tag : cursor))),
      Effect.provideService(Sharding.Sharding, sharding as never),
      Effect.forkChild
    )
    yield* advance(1)

    assert.deepStrictEqual(seen, ["e-1", "e-2", "e-3", "e-4", "Gap", "e-1"])
  }))
