import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { Command } from "effect/cli"
import { oneOrAll } from "../../src/shared/flags.ts"

it.effect.each([
  { args: [], expected: ["a", "b", "c"] },
  { args: ["--only", "c,a"], expected: ["a", "c"] },
  { args: ["--only", "c", "--only", "a"], expected: ["a", "c"] }
])("the arguments $args select $expected", ({ args, expected }) =>
  Effect.gen(function*() {
    const selected: Array<string> = []
    const flags = { only: oneOrAll("only", "The rows", ["a", "b", "c"]) }
    const command = Command.make("test", flags, ({ only }) => Effect.sync(() => selected.push(...only)))
    yield* Command.runWith(command, { version: "0" })(args)
    assert.deepStrictEqual(selected, expected)
  }).pipe(Effect.provide(NodeServices.layer)))
