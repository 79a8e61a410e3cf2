import { SealedTransport, type Transport } from "@effect-gossip/core"
import { Cipher } from "@effect-gossip/core/Cipher"
import { cipher as portable } from "@effect-gossip/core/PortableCipher"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, type Redacted } from "effect"
import { echo, roundTrip } from "../../testkit/src/internal/transportSuite/ends.ts"
import { nativeCipher } from "../src/internal/cipher.ts"
import { bytes, connect, eventually, filled } from "./utils.ts"

const udp = () => Layer.build(UdpTransport.layer({ host: "127.0.0.1", port: 0 }))

/** Seals a transport, which then sends all received bytes back. */
const seal = Effect.fnUntraced(function*(keys: Redacted.Redacted<string>, inner: Context.Context<Transport.Transport>) {
  const transport = yield* Effect.provideContext(SealedTransport.make({ keys }), inner)
  yield* transport.accept(echo)
  return transport
})

describe("the native cipher", () => {
  it("opens only an unchanged message with its whole tag", () => {
    const { open, seal } = nativeCipher.withKey(filled(32))
    const nonce = filled(12)
    const [, tag] = seal(nonce, bytes(), bytes(1))
    assert.deepStrictEqual(open(nonce, tag, bytes(1)), bytes())
    assert.isUndefined(open(nonce, tag, bytes(2)))
    assert.isUndefined(open(nonce, tag.subarray(0, 12), bytes(1)))
  })

  it("refuses a public key of low order", () =>
    assert.isUndefined(nativeCipher.keyPair(filled(32)).sharedSecret(new Uint8Array(32))))

  it("hashes as the portable one does", () =>
    assert.deepStrictEqual(nativeCipher.sha256(filled(1000)), portable.sha256(filled(1000))))
})

describe("a sealed UDP transport", () => {
  it.live("understands a peer with the portable cipher", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp())
      const client = yield* seal(keys, Context.add(yield* udp(), Cipher, portable))
      assert.deepStrictEqual(yield* roundTrip(client, server.address, bytes(1, 2)), bytes(1, 2))
    }))

  it.live("answers a member while a stranger on the same host opens 300 silent connections", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp())
      const silent = yield* Effect.replicateEffect(connect(server.address), 300)
      yield* eventually(
        "256 handshakes",
        () => silent.filter((peer) => !peer.hasEnded()).length,
        (open) => open === 256
      )
      const client = yield* seal(keys, yield* udp())
      assert.deepStrictEqual(yield* roundTrip(client, server.address, bytes(1)), bytes(1))
    }))
})
