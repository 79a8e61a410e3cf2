/**
 * Compares the bytes of each message with `messageBytes.txt`. A difference means that nodes of two versions may not
 * understand each other. After an intended change, run `pnpm test messageBytes --update` and review the difference.
 *
 * The samples are derived from the schemas, so a new message or field always changes the result.
 */
import { assert, expect, it } from "@effect/vitest"
import { encode as hex } from "effect/encoding/Hex"
import * as Schema from "effect/Schema"
import type * as SchemaAST from "effect/SchemaAST"
import { packIds } from "../../src/broadcast/internal/messages.ts"
import { fnv1a } from "../../src/internal/hash.ts"
import { packDigests } from "../../src/membership/internal/heartbeat/messages.ts"
import { packRanges, packSymbols } from "../../src/reconciliation/messages.ts"
import { root } from "../../src/reconciliation/ranges.ts"
import { packBatch } from "../../src/replication/internal/collection/encoding.ts"
import { packDots, replicaId } from "../../src/replication/internal/versions/versionVector.ts"
import { filled } from "../reconciliation/replicas.ts"
import { decodeMessage, encode, encodeMessage, Message } from "../support/wire.ts"
import { messageReference } from "./messageReference.ts"

/** Returns possible values of a field. They depend on its name, so that two fields cannot swap numbers unnoticed. */
const candidates = (ast: SchemaAST.AST, name: string): ReadonlyArray<unknown> => {
  const hash = fnv1a(name)
  switch (ast._tag) {
    case "Literal":
      return [ast.literal]
    case "Number":
      return [hash, 1 + hash % 251, 1]
    case "String":
      return [name, `${name.toLowerCase()}:7946`]
    case "Declaration":
      return Array.from({ length: 1024 }, (_, size) => new Uint8Array(size + 1).fill(1 + hash % 31))
    default:
      throw new Error(`no sample for ${name} of type ${ast._tag}: add one to candidates`)
  }
}

/** Returns samples with all optional fields. Each alternative of each field occurs in one of them. */
const samples = (ast: SchemaAST.AST, name: string): ReadonlyArray<unknown> => {
  switch (ast._tag) {
    case "Boolean":
      return [true, false]
    case "Union":
      return ast.types.flatMap((type) => samples(type, name))
    case "Arrays":
      return [samples(ast.rest[0]!, name)]
    case "Objects": {
      const fields = ast.propertySignatures.map(({ name, type }) => [name, samples(type, String(name))] as const)
      const first = Object.fromEntries(fields.map(([name, [value]]) => [name, value]))
      return [first, ...fields.flatMap(([name, [, ...others]]) => others.map((value) => ({ ...first, [name]: value })))]
    }
    default: {
      const value = candidates(ast, name).find(Schema.is(Schema.make<Schema.Codec<unknown>>(ast)))
      assert.isDefined(value, `no valid sample for ${name}: add one to candidates`)
      return [value]
    }
  }
}

const lineOf = (message: Message): string => {
  const bytes = encodeMessage(message)
  assert.deepStrictEqual(decodeMessage(bytes), message)
  const { _tag, ...fields } = message
  const text = JSON.stringify(fields, (_, value) => value instanceof Uint8Array ? hex(value) : value)
  return `${_tag} ${text}\n${hex(bytes)}\n`
}

it("each message has the committed bytes", async () => {
  const messages = samples(Schema.toType(Message).ast, "message") as ReadonlyArray<Message>
  await expect(messages.map(lineOf).toSorted().join("\n")).toMatchFileSnapshot("messageBytes.txt")
})

it("the message reference matches the schemas", async () => {
  await expect(messageReference(Schema.toType(Message).ast)).toMatchFileSnapshot("../../../../docs/messages.md")
})

it("a frame and the packed fields have the committed bytes", () => {
  const time = { millis: 1000, counter: 2 }
  const writes = [{ time, key: Uint8Array.of(3), value: Uint8Array.of(4), timeToLive: 5 }]
  const { index } = filled(1, 3, "", 0)
  expect({
    batch: hex(packBatch({ incarnation: 6, previous: { millis: 7, counter: 8 }, writes })),
    dots: hex(packDots([{ replica: replicaId("a", 1), ...time }])),
    ranges: hex(packRanges([index.hashes(root)])),
    symbols: hex(packSymbols(index.symbols(3)!, 0, 3, index.size)),
    frame: hex(encode(0x01020304, { _tag: "Nack", nonce: 5 })),
    digests: hex(packDigests([{ fingerprint: 2 ** 40 + 1, generation: 2, heartbeat: 300 }])),
    rumorIds: hex(packIds([1, 2 ** 52]))
  }).toMatchInlineSnapshot(`
    {
      "batch": "010600000000000700080000000003e80002010303050104",
      "digests": "010000000001000000000002ac02",
      "dots": "00000000000000000161010000000003e80002",
      "frame": "e602010203040000000008200a0d0d314b090a",
      "ranges": "0010000011ce47a4bd8ad02211d328eb662bafdb2c2360ea20e6b5b731",
      "rumorIds": "0000000000000110000000000000",
      "symbols": "3e0fa5fb47ca4e0c6e5a858b00ed274e9d6c659520cfd2747e002360ea20e6b5b731be7bd9a801",
    }
  `)
})
