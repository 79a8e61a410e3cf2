import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Cause, Effect, Equal, Exit, Option, Schema } from "effect"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"

type Value = Readonly<Record<string, unknown>>
type Update = (old: Option.Option<Value>) => Option.Option<Value>

class Settings extends ReplicatedMap.Service<Settings>()("Settings", {
  key: Schema.String,
  value: Schema.Struct({
    color: Schema.optionalKey(Schema.String),
    size: Schema.optionalKey(Schema.Int),
    value: Schema.optionalKey(Schema.Unknown)
  })
}) {}

const options = { nodes: 1, layer: Settings.layer }
const before = { color: "red", size: 1 }

const run = Effect.fnUntraced(function*(update: Update) {
  const settings = yield* Settings
  yield* settings.set("ada", before)
  const exit = yield* Effect.exit(settings.update("ada", update))
  return { exit, after: Option.getOrThrow(yield* settings.get("ada")) }
})

describe("an update that spreads its Option", () => {
  const mistakes: Record<string, Update> = {
    "and changes a field": (old) => Option.some({ ...old, size: 2 }),
    "after defaults": (old) => Option.some({ color: "blue", ...old, size: 2 }),
    "and sets a field named `value`": (old) => Option.some({ ...old, value: 2 }),
    "after a test of its tag": (old) => Option.isSome(old) ? Option.some({ ...old, size: 2 }) : old,
    "with `Object.assign`": (old) => Option.some(Object.assign<Value, object>({ size: 2 }, old))
  }
  for (const [title, update] of Object.entries(mistakes)) {
    it.simulation(`${title} dies with the remedy, and writes nothing`, options, (sim) =>
      Effect.gen(function*() {
        const { after, exit } = yield* sim.on("n0", run(update))
        assert.include(Exit.isFailure(exit) ? Cause.pretty(exit.cause) : "", "Option.map((old) => ({ ...old")
        assert.deepStrictEqual(after, before)
      }))
  }

  it.simulation("writes the given fields if the key has no value to lose", options, (sim) =>
    Effect.gen(function*() {
      const settings = yield* sim.on("n0", Settings)
      yield* settings.update("ada", (old) => Option.some({ ...old, size: 2 }))
      assert.deepStrictEqual(yield* settings.get("ada"), Option.some({ size: 2 }))
    }))
})

describe("a correct update", () => {
  const small = Option.some({ size: 2 })
  const updates: Record<string, readonly [Update, Value]> = {
    "spreads the value": [Option.map((old) => ({ ...old, size: 2 })), { color: "red", size: 2 }],
    "returns its argument": [(old) => old, before],
    "drops a field": [() => small, { size: 2 }],
    "wraps the old value in a field named `value`": [Option.map((value) => ({ value })), { value: before }],
    "compares its Option with `Equal`": [(old) => Equal.equals(old, Option.some(before)) ? small : old, { size: 2 }],
    "compares its Option deeply": [(old) => {
      assert.deepStrictEqual(old, Option.some(before))
      return small
    }, { size: 2 }],
    "prints its Option": [(old) => JSON.stringify(old).includes("red") ? small : old, { size: 2 }]
  }
  for (const [title, [update, expected]] of Object.entries(updates)) {
    it.simulation(`${title}, and succeeds`, options, (sim) =>
      Effect.gen(function*() {
        const { after, exit } = yield* sim.on("n0", run(update))
        assert.isTrue(Exit.isSuccess(exit))
        assert.deepStrictEqual(after, expected)
      }))
  }
})
