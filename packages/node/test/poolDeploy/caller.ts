/** Keeps a backlog of calls and streams open until it reads a line. Then prints their number and their failures. */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Schedule, Stream } from "effect"
import { deepStrictEqual } from "node:assert"
import { counts, Jobs, Node } from "./services.ts"

/** Three workers need about 5 s for these calls. */
const backlog = 96

let isDone = false
process.stdin.unref().once("data", () => {
  isDone = true
})

Effect.gen(function*() {
  const pool = yield* MemberRpc.pool("jobs", Jobs)
  yield* Effect.repeat(pool.members, { until: ({ length }) => length === 3, schedule: Schedule.spaced("50 millis") })

  const readStream = Effect.fnUntraced(function*(id: number) {
    deepStrictEqual(yield* Stream.runCollect(pool.toAny().Count({ id })), counts)
  })
  const call = (id: number) => {
    if (id % 3 === 0) return readStream(id)
    const worker = id % 3 === 1 ? pool.toAny() : pool.toOwner(`key ${id}`)
    return worker.Run({ id })
  }

  let calls = 0
  const failures: Array<string> = []
  const callUntilDone = Effect.gen(function*() {
    while (true) {
      if (isDone) return
      const id = calls++
      yield* Effect.catch(call(id), ({ message }) => Effect.sync(() => failures.push(message)))
    }
  })
  yield* Effect.replicateEffect(callUntilDone, backlog, { concurrency: "unbounded", discard: true })
  console.log(`result ${JSON.stringify({ calls, failures })}`)
}).pipe(Effect.scoped, Effect.provide(Node), NodeRuntime.runMain)
