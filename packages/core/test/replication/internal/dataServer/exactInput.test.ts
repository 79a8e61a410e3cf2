import { assert, describe, expect, it } from "@effect/vitest"
import { Effect, Random, Result, Schema } from "effect"
import { binary } from "../../../../src/internal/encoding/valueCodec.ts"
import {
  firstAccepted,
  makeForm,
  normalize,
  readingsOf
} from "../../../../src/replication/internal/dataServer/entryForms.ts"
import { dateOf, parseJson, parseTime } from "../../../../src/replication/internal/dataServer/taggedJson.ts"

const form = makeForm(undefined)

/** Returns the JSON that typed text is stored as, or its problem. */
const store = <A>(schema: Schema.Codec<A, unknown>, text: string): Result.Result<unknown, string> => {
  const accept = (json: unknown) =>
    Effect.succeed(Result.flatMap(form.fromJson(json), (bytes) => normalize(binary(schema), bytes)))
  return Result.map(Effect.runSync(firstAccepted(readingsOf(text), accept)), form.toJson)
}

const problemOf = (result: Result.Result<unknown, string>): string =>
  Result.isFailure(result) ? result.failure : "accepted"

describe("a number", () => {
  it.each(["1234567890123456789", "-9007199254740993", "1e400", "1E-400", "4e-324", "0.1234567890123456789"])(
    "%s is refused, because it would change",
    (text) => {
      expect(problemOf(parseJson(`{"a\\\\":["\\"",${text}]}`))).toContain("cannot be stored exactly")
      expect(problemOf(store(Schema.Finite, text))).toContain("cannot be stored exactly")
      expect(problemOf(store(Schema.Unknown, text))).toContain("cannot be stored exactly")
      assert.deepStrictEqual(store(Schema.String, text), Result.succeed(text))
    }
  )

  it.each(["0.1", "1.50", "1e3", "1E+21", "-0", "0.0e9", "9007199254740992", "1000000000000000000000", `"\\"1e400"`])(
    "%s passes",
    (text) => assert.deepStrictEqual(parseJson(text), Result.succeed(JSON.parse(text)))
  )

  it.each(["1234567890123456789", "-9007199254740993", "1e-400", "0.1234567890123456789"])(
    "%s in a string is refused if the schema would round it",
    (text) => {
      const account = Schema.Struct({ note: Schema.String, id: Schema.FiniteFromString })
      expect(problemOf(store(Schema.FiniteFromString, text))).toContain("cannot be stored exactly")
      expect(problemOf(store(Schema.FiniteFromString, `"${text}"`))).toContain(`would change ${text}`)
      expect(problemOf(store(account, `{"note":"${text}","id":"${text}"}`))).toContain(`would change ${text}`)
    }
  )

  it("in a string is refused if the schema would store it as a rounded number", () => {
    const Id = Schema.Union([Schema.Finite, Schema.FiniteFromString])
    const long = "1234567890123456789"
    expect(problemOf(store(Id, `"${long}"`))).toContain(`would change ${long}`)
    expect(problemOf(store(Schema.Struct({ id: Id }), `{"id":"${long}"}`))).toContain(`would change ${long}`)
    expect(problemOf(store(Schema.Array(Id), `["${long}"]`))).toContain(`would change ${long}`)
  })

  it("in a string passes if the schema changes only its spelling", () => {
    assert.deepStrictEqual(store(Schema.FiniteFromString, `"1.50"`), Result.succeed("1.5"))
    const long = "1234567890123456789"
    assert.deepStrictEqual(store(Schema.BigIntFromString, `"0${long}"`), Result.succeed(long))
    const Id = Schema.Union([Schema.BigInt, Schema.BigIntFromString])
    for (const text of [`"${long}"`, `{"$bigint":"${long}"}`]) {
      assert.strictEqual(problemOf(store(Id, text)), "accepted")
    }
    assert.strictEqual(problemOf(store(Schema.BigDecimalFromString, `"0.${long}0"`)), "accepted")
  })

  it.each([
    ["19.989999999999998", 19.99],
    ["-0.10000000000000001", -0.1],
    ["1.0000000000000001e-05", 1e-5],
    ["9.9999999999999992e+22", 1e23],
    ["4.9406564584124654e-324", 5e-324],
    // two ties, which C rounds to the even digit
    ["64.000015258789062", 64 + 2 ** -16],
    ["64.000045776367188", 64 + 3 * 2 ** -16]
  ])("%s passes, because C prints its double so", (text, value) => {
    assert.deepStrictEqual(parseJson(`[${text}]`), Result.succeed([value]))
    assert.deepStrictEqual(store(Schema.Finite, text), Result.succeed(value))
    assert.deepStrictEqual(store(Schema.FiniteFromString, `"${text}"`), Result.succeed(String(value)))
    assert.deepStrictEqual(store(Schema.String, text), Result.succeed(text))
  })

  it.each(["72057594037927936", "72057594037927936.0", "19.989999999999999", "19.9899999999999981"])(
    "%s is refused, because it may be an ID, or has other digits than its double",
    (text) => expect(problemOf(parseJson(text))).toContain("cannot be stored exactly")
  )

  it("is found after a string with millions of escapes", () => {
    const json = `["${"\\n".repeat(10_000_000)}",1234567890123456789]`
    expect(problemOf(parseJson(json))).toContain("cannot be stored exactly")
  })

  it.effect("passes if an export prints it", () =>
    Effect.gen(function*() {
      const bytes = yield* Effect.replicateEffect(Random.nextIntBetween(0, 255), 16_000)
      const numbers = [...new Float64Array(Uint8Array.from(bytes).buffer), 2 ** 63, Number.MAX_VALUE, Number.MIN_VALUE]
      assert.strictEqual(problemOf(parseJson(JSON.stringify(numbers))), "accepted")
    }).pipe(Random.withSeed(1)))
})

describe("a time", () => {
  it.each([
    "2030-02-31",
    "2100-02-29T00:00Z",
    "2030-04-31T01:00+02:00",
    "2030-01-01T24:30Z",
    "2030-01-01T00:00:00.0001Z"
  ])(
    "%s is refused, unless it stays a string",
    (text) => {
      assert.isUndefined(parseTime(text))
      expect(problemOf(store(Schema.Date, `{"$date":"${text}"}`))).toContain("a time that exists")
      assert.isTrue(Result.isFailure(store(Schema.DateTimeUtcFromString, text)))
      assert.isTrue(Result.isFailure(store(Schema.Array(Schema.DateTimeUtc), `["${text}"]`)))
      assert.deepStrictEqual(store(Schema.String, text), Result.succeed(text))
    }
  )

  it.each(["2028-02-29", "2030-03-01T00:30+02:00", "2030-01-01T00:00:00.120000Z", "-000001-12-31T00:00:00.000Z"])(
    "%s passes",
    (text) => {
      assert.strictEqual(parseTime(text), dateOf(text).getTime())
      assert.deepStrictEqual(store(Schema.DateFromString, text), Result.succeed(dateOf(text).toISOString()))
    }
  )

  it.each([
    ["2027-01-08 12:00:00+00", "2027-01-08T12:00:00.000Z"],
    ["2027-01-08 12:00:00.123+00", "2027-01-08T12:00:00.123Z"],
    ["2027-01-08 12:00:00.12-08", "2027-01-08T20:00:00.120Z"],
    ["2027-01-08T12:00:00.123000+0000", "2027-01-08T12:00:00.123Z"],
    ["2027-01-08 12:00:00+0530", "2027-01-08T06:30:00.000Z"],
    ["2027-01-08 12:00:00-03:30", "2027-01-08T15:30:00.000Z"],
    ["0044-03-15 12:00:00Z", "0044-03-15T12:00:00.000Z"]
  ])("%s is %s", (text, time) => {
    assert.deepStrictEqual(store(Schema.Date, `{"$date":"${text}"}`), Result.succeed({ $date: time }))
  })

  it.each([
    "2027-01-08 12:00:00",
    "2027-01-08 12:00:00.123456+00",
    "2027-02-30 12:00:00+00",
    "2027-01-08 12:00:00+5",
    "2027-01-08 12:00:00+05:",
    "2027-01-08 12:00:00+0560"
  ])("%s is no exact time with a zone", (text) => assert.isUndefined(parseTime(text)))

  it("is not moved to the next month by a schema", () => {
    const schema = Schema.Struct({ note: Schema.String, until: Schema.DateFromString })
    const text = `{"note":"2030-02-30","until":"2030-02-31"}`
    expect(problemOf(store(schema, text))).toContain("would change 2030-02-31")
    expect(problemOf(store(schema, text.replace("02-30", "02-31")))).toContain("would change 2030-02-31")
    const either = Schema.Array(Schema.Union([Schema.Date, Schema.DateFromString]))
    expect(problemOf(store(either, `["2030-02-31"]`))).toContain("would change 2030-02-31")
  })
})

it("refuses a string that UTF-8 cannot hold", () => {
  assert.isTrue(Result.isFailure(store(Schema.Array(Schema.String), `["\\ud800"]`)))
})
