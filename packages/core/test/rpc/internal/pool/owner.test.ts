/** Nodes of different releases must agree on each owner. These values follow from `spec/protocol.md`, and must never change. */
import { assert, it } from "@effect/vitest"
import { fnv1a } from "../../../../src/internal/numbers/hash.ts"
import { ownerOf, scoreOf } from "../../../../src/rpc/internal/pool/owner.ts"

const toMembers = (names: ReadonlyArray<string>) => names.map((id) => ({ id }))

it.each([
  ["", "a", 0xe63565da],
  ["1", "a", 0xe5a009a1],
  ["1", "b", 0x303f7e2e],
  ["user:42", "node-1", 0x91eb2339],
  ["Zoë 😀", "shop-7d9c6b5f4-x2x9k", 0x3fa64d98]
])("the key %j gives the member %s the specified score", (key, name, score) => {
  assert.strictEqual(scoreOf(fnv1a(key), name), score)
})

it.each(["abc", "cba", "bca"])("the members %s get the specified keys, in any order", (names) => {
  const owners = Array.from({ length: 30 }, (_, key) => ownerOf(`${key}`, toMembers(names.split("")))?.id)
  assert.strictEqual(owners.join(""), "cacabcbbbbaabaaaacaaaccbbabcbc")
})

it("the first name wins among equal scores", () => {
  const [first, second] = ["node-75dbc3b7", "node-bb8ca64a"]
  assert.strictEqual(fnv1a(first), fnv1a(second))
  assert.strictEqual(ownerOf("key", toMembers([first, second]))?.id, first)
  assert.strictEqual(ownerOf("key", toMembers([second, first]))?.id, first)
})
