import { Signatures } from "@effect-gossip/core/Signatures"
import * as NodeSignatures from "@effect-gossip/transport-udp/NodeSignatures"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"

const hex = (text: string) => new Uint8Array(Buffer.from(text, "hex"))

it.effect("signs as test 2 of RFC 8032, and refuses other messages and malformed input", () =>
  Effect.gen(function*() {
    const { keyPair, verify } = yield* Signatures
    const { publicKey, sign } = keyPair(hex("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb"))
    const signature = hex(
      "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da" +
        "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"
    )
    assert.deepStrictEqual(publicKey, hex("3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c"))
    assert.deepStrictEqual(sign(hex("72")), signature)
    assert.isTrue(verify(publicKey, hex("72"), signature))
    assert.isFalse(verify(publicKey, hex("73"), signature))
    assert.isFalse(verify(publicKey.subarray(1), hex("72"), signature))
    assert.isFalse(verify(publicKey, hex("72"), signature.subarray(1)))
  }).pipe(Effect.provide(NodeSignatures.layer)))
