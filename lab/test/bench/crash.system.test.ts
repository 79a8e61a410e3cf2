import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { fileURLToPath } from "node:url"
import * as Cluster from "../../src/bench/memberlist/cluster.ts"

const program = fileURLToPath(new URL("../../src/bench/memberlist/process.ts", import.meta.url))

// The benchmark measures the time. This test only needs a time that no suspicion timeout allows.
it.live("after kill -9, two other processes declare the member dead without a suspicion timeout", () =>
  Effect.gen(function*() {
    const cluster = yield* Cluster.start([process.execPath, program], 3)
    yield* cluster.awaitMembers
    // let the start end
    yield* Effect.sleep("3 seconds")
    assert.isBelow(yield* cluster.stop("SIGKILL"), 4500)
    assert.strictEqual(yield* cluster.falseDeaths, 0)
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("an added process still runs when the finalizer of the benchmark counts the false deaths", () =>
  Effect.gen(function*() {
    let running = 0
    yield* Effect.scoped(Effect.gen(function*() {
      const cluster = yield* Cluster.start([process.execPath, program], 2)
      yield* Effect.addFinalizer(() =>
        Effect.map(Effect.orDie(cluster.usage), (answers) => {
          running = answers.length
        })
      )
      yield* cluster.add()
    }))
    assert.strictEqual(running, 3)
  }).pipe(Effect.provide(NodeServices.layer)))
