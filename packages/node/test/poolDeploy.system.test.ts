import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { start } from "../../../tests/support/processes.ts"

it.live("a deploy of three workers with a backlog and streams runs each call once, and fails none", () =>
  Effect.gen(function*() {
    const folder = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const startProgram = (program: string, name: string) =>
      start(`${import.meta.dirname}/poolDeploy/${program}.ts`, [], {
        NODE_ENV: "development",
        GOSSIP_LOCAL_DIRECTORY: folder,
        GOSSIP_NAME: name
      })
    const startWorker = (name: string) =>
      Effect.tap(startProgram("worker", name), (worker) => worker.wrote(/worker is ready/))

    const caller = yield* startProgram("caller", "caller")
    const oldWorkers = yield* Effect.forEach(["old-1", "old-2", "old-3"], startWorker, { concurrency: "unbounded" })
    for (const worker of oldWorkers) yield* worker.wrote(/began/)

    const workers = [...oldWorkers]
    for (const [index, old] of oldWorkers.entries()) {
      workers.push(yield* startWorker(`new-${index + 1}`))
      yield* old.signal("SIGTERM")
      yield* old.ended
    }
    yield* caller.type("done")

    const [, result] = yield* caller.wrote(/^result (.*)\n/m)
    const { calls, failures } = JSON.parse(result!)
    assert.deepStrictEqual(failures, [])
    const output = (yield* Effect.forEach(workers, (worker) => worker.stdout)).join("")
    const begun = Array.from(output.matchAll(/^began (\d+)$/gm), ([, id]) => Number(id))
    assert.deepStrictEqual(begun.toSorted((a, b) => a - b), Array.from({ length: calls }, (_, id) => id))
  }).pipe(Effect.provide(NodeServices.layer)))
