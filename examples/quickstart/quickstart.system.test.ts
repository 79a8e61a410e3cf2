import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Path from "node:path"
import { start } from "../processes.ts"

const main = Path.join(import.meta.dirname, "main.ts")

const node = (name: string, ...seeds: ReadonlyArray<string>) =>
  start(main, [], {
    GOSSIP_NAME: name,
    GOSSIP_PORT: "0", // any free port
    ...(seeds.length > 0 && { GOSSIP_SEEDS: seeds.join(",") })
  })

it.live("two quickstart processes find each other, and see each other leave", () =>
  Effect.gen(function*() {
    const a = yield* node("a")
    const [, address] = yield* a.wrote(/a listens at (\S+)/)
    const b = yield* node("b", address!)
    yield* a.wrote(/Joined: b/)
    yield* b.wrote(/Joined: a/)

    yield* b.signal("SIGTERM")
    assert.strictEqual(yield* b.ended, 130)
    yield* a.wrote(/Left: b/)
    assert.notMatch(yield* a.stdout, /Suspected|Died/)

    yield* a.signal("SIGINT")
    assert.strictEqual(yield* a.ended, 130)
  }).pipe(Effect.provide(NodeServices.layer)))
