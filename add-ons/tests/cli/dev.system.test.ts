import { assert } from "@effect/vitest"
import { Effect } from "effect"
import * as Path from "node:path"
import { dev, test, until } from "../../../packages/cli/test/devProcesses.ts"
import { run } from "../../../packages/cli/test/run.ts"

test(
  "the commands find the entities and leases in a cluster of `dev`",
  Effect.gen(function*() {
    const command = yield* dev(Path.join(import.meta.dirname, "rooms.ts"))
    yield* command.wrote(/node-3 +pid/)

    const large = yield* until((_, code) => code === 0, "where", "Room/large/1")
    assert.deepStrictEqual([large.group, large.nodes], ["large", ["node-2"]])
    const small = yield* until((_, code) => code === 0, "where", "Room/lobby")
    assert.strictEqual(small.group, "default")
    assert.notInclude(small.nodes, "node-2")
    assert.deepStrictEqual(small.stored, { status: "Empty" })
    assert.include((yield* run("where", "Rom/lobby")).err, "one of these types: Room")
    assert.include((yield* until((leases) => leases.length > 0, "leases"))[0].name, "job")
    yield* command.wrote(/this node got the lease job\n/)

    yield* command.signal("SIGINT")
    assert.strictEqual(yield* command.ended, 0)
    assert.notMatch(yield* command.stdout, /got the .*(machine-id|default|large):/)
    assert.deepStrictEqual(yield* command.living, [])
  })
)
