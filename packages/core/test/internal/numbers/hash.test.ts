import { assert, describe, it } from "@effect/vitest"
import { Fingerprint } from "../../../src/internal/numbers/hash.ts"
import { generator } from "../../support/generator.ts"

describe("Fingerprint", () => {
  it("a fingerprint is different for two messages that differ in only one bit or in length", () => {
    const random = generator("messages")
    const hash = new Fingerprint(random)
    const fingerprints = new Map<number, Uint8Array>()
    let messages = 0
    const add = (bytes: Uint8Array) => {
      const fingerprint = hash.of(bytes, 0, bytes.length)
      const isInRange = Number.isSafeInteger(fingerprint) && fingerprint >= 0 && fingerprint < 2 ** 52
      if (!isInRange) assert.fail(`${fingerprint} is out of range`)
      const known = fingerprints.get(fingerprint)
      if (known !== undefined) assert.deepStrictEqual(bytes, known)
      fingerprints.set(fingerprint, bytes)
      messages++
    }
    for (let i = 0; i < 200; i++) {
      const message = random.bytes(1 + random.int(60))
      add(message)
      for (let bit = 0; bit < 8 * message.length; bit++) {
        const changed = message.slice()
        changed[bit >> 3]! ^= 1 << (bit & 7)
        add(changed)
      }
      for (let size = 0; size < message.length; size++) add(message.subarray(0, size))
    }
    for (let size = 0; size < 100; size++) add(new Uint8Array(size))
    assert.isAbove(messages, 40_000)
  })

  it("a fingerprint covers only the bytes between `start` and `end`", () => {
    const hash = new Fingerprint(generator("part"))
    const bytes = Uint8Array.of(9, 1, 2, 3, 9)
    assert.strictEqual(hash.of(bytes, 1, 4), hash.of(Uint8Array.of(1, 2, 3), 0, 3))
    assert.notStrictEqual(hash.of(bytes, 1, 4), hash.of(bytes, 1, 5))
  })

  it("a fingerprint depends on a random key, so that peers cannot predict it", () => {
    const random = generator("keys")
    const bytes = Uint8Array.of(1, 2, 3)
    const fingerprints = new Set(Array.from({ length: 1000 }, () => new Fingerprint(random).of(bytes, 0, 3)))
    assert.strictEqual(fingerprints.size, 1000)
  })
})
