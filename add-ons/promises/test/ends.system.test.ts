import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { randomBytes } from "node:crypto"
import { start } from "../../../tests/support/processes.ts"

const program = `${import.meta.dirname}/fixtures/ends.ts`

const local = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  return { NODE_ENV: "development", GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
})

const wrongSeed = {
  GOSSIP_KEYS: randomBytes(32).toString("base64"),
  GOSSIP_HOST: "127.0.0.1",
  GOSSIP_PORT: "0",
  GOSSIP_SEEDS: "127.0.0.1:1"
}

it.live("process.exit loses no awaited write and no awaited message", () =>
  Effect.gen(function*() {
    const env = yield* local
    const server = yield* start(program, ["count"], env)
    yield* server.wrote(/has 0 and 0\./)
    const script = yield* start(program, ["exit"], env)
    assert.deepStrictEqual([yield* script.ended, yield* script.stderr], [0, ""])
    yield* server.wrote(/has 10 and 10\./)
  }).pipe(Effect.provide(NodeServices.layer)))

it.live.each(["close", "dispose", "close beside process.once"])(
  "%s fails a script whose node has never joined",
  (end) =>
    Effect.gen(function*() {
      const script = yield* start(program, [end], { ...yield* local, ...wrongSeed })
      assert.strictEqual(yield* script.ended, 1)
      assert.match(yield* script.stderr, /has never joined its cluster.*code: 'NotJoined'/s)
    }).pipe(Effect.provide(NodeServices.layer))
)

it.live.each(["on", "once", "on for both signals"])(
  "a server that closes in process.%s keeps its exit code before the join",
  (end) =>
    Effect.gen(function*() {
      const server = yield* start(program, [end], { ...yield* local, ...wrongSeed })
      yield* server.wrote(/serving/)
      yield* server.signal("SIGTERM")
      assert.strictEqual(yield* server.ended, 0, yield* server.output)
    }).pipe(Effect.provide(NodeServices.layer))
)
