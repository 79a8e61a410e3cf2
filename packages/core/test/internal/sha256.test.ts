import { assert, describe, it } from "@effect/vitest"
import { sha256 } from "../../src/internal/base/sha256.ts"

const hex = (words: Uint32Array) => Array.from(words, (word) => word.toString(16).padStart(8, "0")).join("")

describe("sha256", () => {
  it("matches the test vectors in the SHA-256 standard", () => {
    const examples = {
      "": "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      abc: "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
      abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq:
        "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
    }
    for (const [text, hash] of Object.entries(examples)) {
      assert.strictEqual(hex(sha256(new TextEncoder().encode(text))), hash)
    }
    assert.strictEqual(
      hex(sha256(new Uint8Array(1_000_000).fill(0x61))),
      "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0"
    )
  })

  it("is correct for every input length up to two blocks", () => {
    const sum = new Uint32Array(8)
    for (let size = 0; size < 130; size++) {
      const hash = sha256(Uint8Array.from({ length: size }, (_, index) => index * 7 + size))
      for (let i = 0; i < 8; i++) sum[i]! ^= hash[i]!
    }
    // the expected value comes from another implementation
    assert.strictEqual(hex(sum), "f121abab9ab92bd265623d8b64a3cbdc0e12850e0277f8429fb5cc5612f67d16")
  })
})
