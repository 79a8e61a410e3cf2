import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { randomBytes } from "node:crypto"
import { fromTool } from "../../../scripts/tools/fromTool.ts"
import { start, startCommand } from "../../../tests/support/processes.ts"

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

const runtimes = [
  { runtime: "Node.js", command: process.execPath },
  { runtime: "Bun", command: fromTool("consumer", ".bin/bun") }
]

describe.concurrent.each(runtimes)("on $runtime, with a node that has never joined", ({ command }) => {
  const startUnjoined = (...args: ReadonlyArray<string>) =>
    Effect.flatMap(local, (env) => startCommand(command, [program, ...args], { env: { ...env, ...wrongSeed } }))

  it.live.each([["close"], ["dispose"], ["close", "once"], ["close", "on"]])(
    "a script fails: %j",
    (args) =>
      Effect.gen(function*() {
        const script = yield* startUnjoined(...args)
        assert.strictEqual(yield* script.ended, 1)
        assert.match(yield* script.stderr, /has never joined its cluster.*code: ['"]NotJoined/s)
      }).pipe(Effect.provide(NodeServices.layer))
  )

  it.live.each(["on", "once", "both"])("a server fails after a signal: %s", (handler) =>
    Effect.gen(function*() {
      const server = yield* startUnjoined("serve", handler)
      yield* server.wrote(/serving/)
      yield* server.signal("SIGTERM")
      assert.strictEqual(yield* server.ended, 1, yield* server.output)
      assert.match(yield* server.output, /has never joined its cluster/)
    }).pipe(Effect.provide(NodeServices.layer)))

  it.live("a script that catches the error ends by itself, because the node has closed", () =>
    Effect.gen(function*() {
      const script = yield* startUnjoined("catch")
      assert.strictEqual(yield* script.ended, 0)
      assert.include(yield* script.output, "caught NotJoined")
    }).pipe(Effect.provide(NodeServices.layer)))
})

// Bun prints only the last of two errors.
it.live("`await using` leaves a script's own error visible", () =>
  Effect.gen(function*() {
    const script = yield* start(program, ["throw"], { ...yield* local, ...wrongSeed })
    assert.strictEqual(yield* script.ended, 1)
    assert.match(yield* script.stderr, /Error: the report is EMPTY/)
  }).pipe(Effect.provide(NodeServices.layer)))
