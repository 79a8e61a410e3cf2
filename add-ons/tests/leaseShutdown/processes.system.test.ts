/** A deploy meets a job that is a promise, in real processes with the SQLite store of local discovery. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as Processes from "../../../tests/support/processes.ts"

const timeOf = (child: Processes.Child, event: string) =>
  Effect.map(child.wrote(new RegExp(`${event} at (\\d+)\n`)), ([, time]) => Number(time))

it.live("`SIGTERM` during a job that ignores its signal causes no overlap with the next holder", () =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const env = { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
    const start = Processes.start(`${import.meta.dirname}/worker.ts`, [], env)
    const first = yield* start
    yield* timeOf(first, "started")
    const second = yield* start
    yield* second.wrote(/waiting for the lease report/)

    yield* first.signal("SIGTERM")
    yield* timeOf(first, "aborted")
    // Without renewals, the second process would get the lease within 3.7 s.
    yield* Effect.sleep("4500 millis")
    yield* first.type("finish")

    assert.isAtLeast(yield* timeOf(second, "started"), yield* timeOf(first, "finished"))
    yield* first.ended
    assert.notInclude(yield* first.output, "has not stopped")
  }).pipe(Effect.provide(NodeServices.layer)))
