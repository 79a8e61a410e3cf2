import { assert, it } from "@effect/vitest"
import { Effect, Random, Result } from "effect"
import * as Cbor from "../../../../src/internal/encoding/cbor.ts"
import { makeForm } from "../../../../src/replication/internal/dataServer/entryForms.ts"
import { dateOf } from "../../../../src/replication/internal/dataServer/taggedJson.ts"

const leaves: ReadonlyArray<unknown> = [
  ...[undefined, null, true, 0, -0, 0.1, NaN, Infinity, -Infinity, 2 ** 53, -1e300, 5n, -(2n ** 70n)],
  ...[
    "",
    "5",
    "\u0000\n\u2028😀",
    "$date",
    dateOf(1001),
    dateOf(-8.64e15),
    dateOf(8.64e15),
    Uint8Array.of(0, 255)
  ]
]
const names = ["a", "1", "", "$date", "$object", "$stored", "$ref", "__proto__", "toJSON"]

const anyValue = (depth: number): Effect.Effect<unknown> =>
  Effect.gen(function*() {
    const shape = yield* Random.nextIntBetween(0, depth === 0 ? 0 : 2)
    if (shape === 0) return yield* Effect.orDie(Random.choice(leaves))
    const parts = yield* Effect.replicateEffect(anyValue(depth - 1), yield* Random.nextIntBetween(0, 3))
    const shuffled = yield* Random.shuffle(names)
    return shape === 1 ? parts : Object.fromEntries(parts.map((part, index) => [shuffled[index], part]))
  })

const throughText = (form: ReturnType<typeof makeForm>, stored: Uint8Array): ReadonlyArray<number> =>
  Array.from(Result.getOrThrow(form.fromJson(JSON.parse(JSON.stringify(form.toJson(stored))))))

it.effect("an export and an import give back the same bytes", () =>
  Effect.gen(function*() {
    const form = makeForm(undefined)
    for (const value of yield* Effect.replicateEffect(anyValue(4), 2000)) {
      const stored = Cbor.encode(value)
      assert.deepStrictEqual(throughText(form, stored), Array.from(stored))
    }
  }).pipe(Random.withSeed(1)))

it("keeps bytes that are malformed, or that an inner format would encode in another way", () => {
  const numbers = makeForm({
    decode: (bytes) => Number(new TextDecoder().decode(bytes)),
    encode: (value) => new TextEncoder().encode(String(value)),
    findProblem: () => Effect.undefined
  })
  const storedText = (text: string): Uint8Array => Cbor.encode(new TextEncoder().encode(text))
  assert.strictEqual(numbers.toJson(storedText("7")), 7)
  assert.deepStrictEqual(throughText(numbers, storedText("007")), Array.from(storedText("007")))
  assert.deepStrictEqual(throughText(makeForm(undefined), Uint8Array.of(0xff, 1)), [0xff, 1])
})
