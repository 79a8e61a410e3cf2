/**
 * Finds the stored fields that a change of a value erases, because the schema lacks them.
 *
 * It compares plain values with the encoded side of the schema. A field that the schema converts or omits is declared
 * on that side, so it does not count. Neither does a field whose parent the change has removed. A part whose encoded side
 * declares no fields, such as JSON text, is not compared, because a lost field cannot be told from a converted one there.
 */
import * as Predicate from "effect/Predicate"
import type * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import { toBinaryString } from "./bytes.ts"
import * as Cbor from "./cbor.ts"
import { elementTypeAt, guardOf } from "./keyCodec.ts"
import { toCodecPlain } from "./plainCodec.ts"

/** Three encodings of a value, or of one of its parts. */
export interface Change<A> {
  /** The value with all its fields. */
  readonly stored: A
  /** The same value, after the schema has decoded and encoded it. */
  readonly before: A
  /** The value that replaces it. */
  readonly after: A
}

type List = ReadonlyArray<unknown>

const identityOf = (element: unknown): string => Cbor.encodeWith(element, toBinaryString)

/**
 * Returns what has become of each element of a list, which is `undefined` for a removed element. An element that is no
 * longer in the list counts as changed if a new element has its place: the same distance from the last kept element.
 */
const findSuccessors = (before: List, after: List): List => {
  const formerIds = before.map(identityOf)
  const nextIds = after.map(identityOf)
  const former = new Set(formerIds)
  const nextIndexes = new Map(nextIds.map((id, index) => [id, index]))
  let place = 0
  return formerIds.map((id) => {
    const keptAt = nextIds[place] === id ? place : nextIndexes.get(id)
    const isReplaced = place < after.length && !former.has(nextIds[place]!)
    if (keptAt === undefined && !isReplaced) return undefined
    const index = keptAt ?? place
    place = index + 1
    return after[index]
  })
}

function* findInList(
  ast: SchemaAST.Arrays,
  { after, before, stored }: Change<unknown>,
  path: string
): Generator<string> {
  if (!Array.isArray(stored) || !Array.isArray(after)) return
  // If the schema has filtered the list, its elements no longer correspond to the stored ones.
  const known: List = Array.isArray(before) && before.length === stored.length ? before : stored
  const isTuple = ast.rest.length === 0
  const successors = isTuple ? after : findSuccessors(known, after)
  for (const [index, element] of stored.entries()) {
    const change = { stored: element, before: known[index], after: successors[index] }
    yield* find(elementTypeAt(ast, index, stored.length), change, isTuple ? `${path}[${index}]` : `${path}[]`)
  }
}

const fieldOf = (fields: unknown, name: string): unknown =>
  Predicate.isObject(fields) && Object.hasOwn(fields, name) ? fields[name] : undefined

function* findInObject(
  { indexSignatures, propertySignatures }: Pick<SchemaAST.Objects, "indexSignatures" | "propertySignatures">,
  { after, before, stored }: Change<unknown>,
  path: string
): Generator<string> {
  if (!Predicate.isObject(stored)) return
  for (const [name, field] of Object.entries(stored)) {
    const change = { stored: field, before: fieldOf(before, name), after: fieldOf(after, name) }
    const declared = propertySignatures.find((signature) => signature.name === name)
    const record = indexSignatures.find(({ parameter }) => parameter._tag === "Number" || guardOf(parameter)(name))
    const fieldPath = path === "" ? name : `${path}.${name}`
    if (declared !== undefined) yield* find(declared.type, change, fieldPath)
    else if (record !== undefined) yield* find(record.type, change, `${path}[]`)
    else if (field !== undefined) yield fieldPath
  }
}

function* find(ast: SchemaAST.AST | undefined, change: Change<unknown>, path: string): Generator<string> {
  if (!Predicate.isObjectKeyword(change.stored) || !Predicate.isObjectKeyword(change.after)) return
  switch (ast?._tag) {
    case "Objects":
      return yield* findInObject(ast, change, path)
    case "Arrays":
      return yield* findInList(ast, change, path)
    case "Unknown": {
      // This is also the encoded side of a struct without fields. Unlike `Schema.Unknown`, that struct keeps no field.
      const keepsNoField = Predicate.isObject(change.before) && Object.keys(change.before).length === 0
      if (keepsNoField) yield* findInObject({ indexSignatures: [], propertySignatures: [] }, change, path)
      return
    }
    case "Suspend":
      return yield* find(ast.thunk(), change, path)
    case "Union": {
      const memberOf = (value: unknown) => ast.types.find((member) => guardOf(member)(value))
      // A value of another member has no use for the former fields.
      const isSameMember = memberOf(change.before) === memberOf(change.after)
      if (isSameMember) yield* find(memberOf(change.stored), change, path)
    }
  }
}

/**
 * Returns a function that lists the paths of the erased fields, such as `items[].currency`. The elements of a list share a
 * path, and so do the values of a record, so a path can repeat.
 */
export const droppedFieldsOf = <A>(
  schema: Schema.Codec<A, unknown>
): (change: Change<Uint8Array>) => Iterable<string> => {
  const ast = SchemaAST.toEncoded(toCodecPlain(schema).ast)
  return ({ after, before, stored }) =>
    find(ast, { stored: Cbor.decode(stored), before: Cbor.decode(before), after: Cbor.decode(after) }, "")
}
