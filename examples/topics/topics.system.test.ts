import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Path from "node:path"
import { start } from "../processes.ts"

it.live("the topics example invalidates the caches of all nodes", () =>
  Effect.gen(function*() {
    const example = yield* start(Path.join(import.meta.dirname, "main.ts"))
    assert.strictEqual(yield* example.ended, 0, yield* example.stderr)
    const lines = (yield* example.stdout).split("\n").map((line) => line.trim())
    for (const node of ["a", "b", "c"]) {
      assert.deepStrictEqual(lines.filter((line) => line.startsWith(`${node} `) || line.startsWith(`${node}:`)), [
        `${node} reads user 7 from the database`,
        `${node}: user 7 is Ada`,
        `${node}: user 7 is Ada`,
        `${node} drops user 7, which c changed`,
        `${node} reads user 7 from the database`,
        `${node}: user 7 is Grace`
      ])
    }
  }).pipe(Effect.provide(NodeServices.layer)))
