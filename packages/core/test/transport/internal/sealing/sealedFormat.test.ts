/**
 * The bytes of the section "Sealing" in `packages/core/spec/protocol.md`. They do not come from this
 * implementation: a second one made them, with the Python packages `noiseprotocol` 0.3.1 and `cryptography`. So
 * `--update` never writes them, and a change needs a new version.
 */
import { Cipher } from "@effect-gossip/core/Cipher"
import { cipher } from "@effect-gossip/core/PortableCipher"
import { assert, describe, it } from "@effect/vitest"
import { Bytes, Clock, Effect, Fiber } from "effect"
import * as SecureRandom from "effect/crypto/SecureRandom"
import { Hex } from "effect/encoding"
import { TestClock } from "effect/testing"
import { sealedVersion } from "../../../../src/internal/connections/sealRefusal.ts"
import { toUtf8 } from "../../../../src/internal/encoding/bytes.ts"
import { CipherState, Handshake } from "../../../../src/transport/internal/sealing/noise.ts"
import { fromHex as hex, readCommitted } from "../../../formats/committed.ts"
import { acceptAll, connect, newKey, oldKey, plainTransport, seal, settle, test } from "./sealing.ts"

const vectors = readCommitted(`sealing-${sealedVersion}/vectors.txt`)
const vector = (name: string): string =>
  vectors[name] ?? assert.fail(`version ${sealedVersion} has no vector "${name}"`)

/** Starts a transport with the keys "old" and "new", each padded with spaces. All its random bytes equal `byte`. */
const start = (byte: number) =>
  Effect.flatMap(plainTransport(byte), (inner) => seal(inner, `${oldKey},${newKey}`)).pipe(
    Effect.provideService(Cipher, cipher),
    Effect.provideService(SecureRandom.SecureRandom, SecureRandom.make((size) => new Uint8Array(size).fill(byte)))
  )

describe("a sealed datagram", () => {
  const setUp = Effect.gen(function*() {
    const clock = yield* TestClock.make()
    yield* clock.setTime(1_767_225_600_000)
    const node = yield* Effect.provideService(start(1), Clock.Clock, clock)
    const peer = yield* plainTransport(0)
    const sent: Array<string> = []
    yield* peer.listen((_, datagram) => sent.push(Hex.encode(datagram)))
    return { node, peer, sent }
  })

  test("has the specified bytes", function*() {
    const { node, peer, sent } = yield* setUp
    node.send(peer.address, toUtf8("hello"))
    yield* settle
    assert.deepStrictEqual(sent, [vector("datagram")])
  })

  test("answers a challenge with the specified bytes", function*() {
    const { node, peer, sent } = yield* setUp
    peer.send(node.address, hex(vector("challenge")))
    yield* settle
    assert.deepStrictEqual(sent, [vector("proof")])
  })
})

describe("a sealed connection", () => {
  // each side sends its handshake, the proofs of both keys, and "hello"
  const initiator = vector("initiator")
  const responder = vector("responder")

  test("has the specified bytes at the initiator", function*() {
    const peer = yield* plainTransport(0)
    const accepted = yield* acceptAll(peer)
    const connecting = yield* Effect.forkScoped(connect(yield* start(1), peer))
    yield* settle
    yield* accepted[0]!.write(hex(responder))
    const end = yield* Fiber.join(connecting)
    yield* end.write("hel", "lo")
    assert.strictEqual(Hex.encode(accepted[0]!.bytes()), initiator)
    assert.strictEqual(end.text(), "hello")
  })

  test("has the specified bytes at the responder, which gets one byte at a time", function*() {
    const node = yield* start(2)
    const accepted = yield* acceptAll(node)
    const peer = yield* connect(yield* plainTransport(0), node)
    for (const byte of hex(initiator)) yield* peer.write(Uint8Array.of(byte))
    yield* accepted[0]!.write("hello")
    assert.deepStrictEqual([Hex.encode(peer.bytes()), accepted[0]!.text()], [responder, "hello"])
  })

  it("changes its key after 65,536 messages", () => {
    let isSkipping = true
    const empty = new Uint8Array(0)
    const withKey: typeof cipher.withKey = (key) => {
      const keyed = cipher.withKey(key)
      return { ...keyed, seal: (...input) => isSkipping ? [empty, empty] : keyed.seal(...input) }
    }
    const state = new CipherState({ ...cipher, withKey }, toUtf8(atob(oldKey)))
    for (let count = 0; count < 65_536; count++) state.encrypt(empty)
    isSkipping = false
    assert.strictEqual(Hex.encode(Bytes.concat(state.encrypt(toUtf8("hello")))), vector("message after a rekey"))
  })
})

// from vectors/cacophony.txt of https://github.com/haskell-cryptography/cacophony (public domain)
it("Noise_NNpsk0_25519_AESGCM_SHA256 matches the published test vector", () => {
  const ephemerals = [
    "893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a",
    "bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b"
  ]
  const messages = [
    [
      "4c756477696720766f6e204d69736573",
      "ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c79447c37a89fc17813788d30df2d59501d6066f5f8ae"
      + "cc3406bbd9829f2d24a531b1"
    ],
    [
      "4d757272617920526f746862617264",
      "95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f1448088432f29d79368ef9de4e1ae7a362fb05bf0ad668e02"
      + "6bf5714554497b3a720461"
    ],
    ["462e20412e20486179656b", "7c01e898a6201f36aecee532e29cd0b7f8ffa29d3366ad0dce39a6"],
    ["4361726c204d656e676572", "a9ff535aace3db6a1da1a7fb00fe2de2622bb373abad9fb42c00e0"],
    ["4a65616e2d426170746973746520536179", "6cfc49a3e65472edc2d0152abe5ce950170a8a47c959f30bd48b5f0aacf29adbfd"],
    [
      "457567656e2042f6686d20766f6e2042617765726b",
      "9bc86e6d974ed21ba04604a94aa68de21677eb409ead070c0cd569b069ee19ba142aa4c1a9"
    ]
  ] as const
  const psk = hex("54686973206973206d7920417573747269616e20706572737065637469766521")
  const sides = ephemerals.map(() => new Handshake(cipher, hex("4a6f686e2047616c74"), psk))
  for (const [index, [payload, message]] of messages.slice(0, 2).entries()) {
    assert.deepStrictEqual(sides[index]!.write(hex(ephemerals[index]!), hex(payload)), hex(message))
    assert.deepStrictEqual(sides[1 - index]!.read(hex(message)), hex(payload))
  }
  const ends = [sides[0]!.split("initiator"), sides[1]!.split("responder")]
  for (const { hash } of ends) {
    assert.strictEqual(Hex.encode(hash), "9f3b1f9afd7767767b5b9d1069844a6154fdbdcc36dfb3e31c0fffc5c973d530")
  }
  for (const [index, [payload, message]] of messages.slice(2).entries()) {
    assert.deepStrictEqual(Bytes.concat(ends[index % 2]!.sending.encrypt(hex(payload))), hex(message))
    assert.deepStrictEqual(ends[1 - index % 2]!.receiving.decrypt(hex(message)), hex(payload))
  }
})
