/** Follows the advice in each row of the table of changes in `docs/changing-schemas.md`. */
import { assert, describe, it } from "@effect/vitest"
import { Schema } from "effect"
import { readFileSync } from "node:fs"
import { type Codec, everywhere, transfer } from "./transfer.ts"

/** A release of an application: its schema, and a value that it writes. */
interface Release {
  readonly schema: Codec
  readonly fields: ReadonlyArray<string>
  readonly writes: object
}

const release = (fields: Record<string, Codec>, writes: object): Release => ({
  schema: Schema.Struct({ id: Schema.Int, ...fields }),
  fields: ["id", ...Object.keys(fields)],
  writes: { id: 1, ...writes }
})

/** The releases that give a field a wider schema, and then write data that only the wider schema accepts. */
const widen = (narrow: Codec, oldValue: unknown, wide: Codec, newData: object) => [
  release({ x: narrow }, { x: oldValue }),
  release({ x: wide }, { x: oldValue }),
  release({ x: wide }, newData)
]

const remove = (optional: Codec) => [
  release({ mail: Schema.String }, { mail: "a@example.com" }),
  release({ mail: optional }, { mail: "b@example.com" }),
  release({}, {})
]

/** The releases that replace the field `amount` by `price`. The new field is optional, because old values lack it. */
const replace = (schema: Codec, value: unknown) => {
  const price = Schema.optional(schema)
  return [
    release({ amount: Schema.Int }, { amount: 15 }),
    release({ amount: Schema.Int, price }, { amount: 15, price: value }),
    release({ amount: Schema.optional(Schema.Int), price }, { amount: 15, price: value }),
    release({ price }, { price: value })
  ]
}

const Card = Schema.TaggedStruct("Card", { number: Schema.String })
const Cash = Schema.TaggedStruct("Cash", { cents: Schema.Int })

/** The examples for each row. An example lists its releases in the order of their deploys. */
const rows: Record<string, Record<string, ReadonlyArray<Release>>> = {
  "add a literal, or a case of a union": {
    "a literal": widen(Schema.Literals(["eu", "us"]), "us", Schema.Literals(["asia", "eu", "us"]), { x: "asia" }),
    "a case": widen(Card, Card.make({ number: "42" }), Schema.Union([Cash, Card]), { x: Cash.make({ cents: 5 }) })
  },
  "make a field optional, or allow `null`": {
    optional: widen(Schema.String, "a", Schema.optional(Schema.String), {}),
    optionalKey: widen(Schema.String, "a", Schema.optionalKey(Schema.String), {}),
    NullOr: widen(Schema.String, "a", Schema.NullOr(Schema.String), { x: null })
  },
  "remove a field": {
    optional: remove(Schema.optional(Schema.String)),
    optionalKey: remove(Schema.optionalKey(Schema.String))
  }
}

/** The examples for the changes that have a section of their own. */
const sections: typeof rows = {
  "Make a check stricter": {
    integers: [
      release({ x: Schema.Finite }, { x: 29.5 }),
      release({ x: Schema.Finite }, { x: 30 }),
      release({ x: Schema.Int }, { x: 31 })
    ]
  },
  "Change the type of a field": {
    "a new name": replace(Schema.Int, 15),
    "a new type": replace(Schema.String, "15.00")
  }
}

const assertReadsKnownFields = (reader: Release, writer: Release) => {
  const known = Object.entries(writer.writes).filter(([name]) => reader.fields.includes(name))
  assert.deepStrictEqual(transfer(writer.schema, writer.writes, reader.schema), everywhere(Object.fromEntries(known)))
}

describe.each(Object.entries({ ...rows, ...sections }))("%s", (_, examples) => {
  for (const [name, releases] of Object.entries(examples)) {
    for (let deploy = 1; deploy < releases.length; deploy++) {
      const before = releases[deploy - 1]!
      const after = releases[deploy]!
      it(`${name}, deploy ${deploy}: the new release reads old data`, () => assertReadsKnownFields(after, before))
      it(`${name}, deploy ${deploy}: the old release reads new data`, () => assertReadsKnownFields(before, after))
    }
  }
})

it("each row of the guide's table has an example", () => {
  const guide = readFileSync(new URL("../../../../docs/changing-schemas.md", import.meta.url), "utf8")
  const table = guide.split(/\r?\n\r?\n/).find((paragraph) => paragraph.startsWith("| change "))
  assert.isDefined(table)
  const changes = table.split("\n").slice(2).map((line) => line.split("|")[1]!.trim())
  assert.sameMembers(Object.keys(rows), changes)
})
