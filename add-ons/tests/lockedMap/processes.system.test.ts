/** A lock protects a map in real processes. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as Processes from "../../../tests/support/processes.ts"
import * as Postgres from "../servers/postgres.ts"

const assertKeepsAllUpdates = Effect.fnUntraced(function*(env: Record<string, string>) {
  const workers = yield* Effect.replicateEffect(Processes.start(`${import.meta.dirname}/worker.ts`, [], env), 3)
  const lines = yield* Effect.forEach(workers, (worker) => worker.wrote(/counts: ([\d,]+)\./))
  assert.strictEqual(new Set(lines.flatMap(([, counts]) => counts!.split(","))).size, 300)
})

it.live("three processes keep 300 of 300 locked updates with SQLite", () =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    yield* assertKeepsAllUpdates({ GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() })
  }).pipe(Effect.provide(NodeServices.layer)))

it.live.skipIf(Postgres.isSkipped)(
  "three processes keep 300 of 300 locked updates with PostgreSQL",
  () =>
    Effect.gen(function*() {
      const { port } = yield* Postgres.start
      yield* assertKeepsAllUpdates({
        GOSSIP_HOST: "127.0.0.1",
        GOSSIP_KEYS: btoa("k".repeat(32)),
        GOSSIP_DATABASE_URL: `postgres://bench@127.0.0.1:${port}/postgres`
      })
    }).pipe(Effect.provide(NodeServices.layer))
)
