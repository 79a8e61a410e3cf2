/**
 * Tests in virtual time get a seeded `SecureRandom`. A real node has no such service, and takes its secrets from
 * WebCrypto. These tests check that second source.
 */
import { Address, MemoryTransport, SealedTransport, Transport } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Queue, Redacted } from "effect"
import * as Socket from "effect/socket/Socket"

const plain = (host: string) => MemoryTransport.layer({ address: Address.makeUnsafe({ host, port: 7946 }) })
const build = <E, R>(layer: Layer.Layer<Transport.Transport, E, R>) =>
  Effect.map(Layer.build(layer), Context.get(Transport.Transport))

it.live("each handshake has a new ephemeral key, also without the service SecureRandom", () =>
  Effect.gen(function*() {
    const recorder = yield* build(plain("10.0.0.1"))
    const firstMessages = yield* Queue.unbounded<string>()
    yield* recorder.accept((_, connection) =>
      Effect.gen(function*() {
        const pull = yield* Socket.readerBytes(connection)
        const bytes: Array<number> = []
        // the header, the ephemeral key and the tag have more than 48 bytes
        while (bytes.length <= 48) for (const chunk of yield* pull) bytes.push(...chunk)
        yield* Queue.offer(firstMessages, bytes.join())
      }).pipe(Effect.scoped, Effect.ignore)
    )

    const keys = Redacted.make(btoa("the cluster key".padEnd(32)))
    const node = yield* build(Layer.provide(SealedTransport.layer({ keys }), plain("10.0.0.2")))
    const record = Effect.andThen(
      Effect.forkScoped(Effect.ignore(node.connect(recorder.address))),
      Queue.take(firstMessages)
    )
    assert.notStrictEqual(yield* record, yield* record)
  }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))

it.live("each generated cluster key is new", () =>
  Effect.gen(function*() {
    const generate = Effect.map(SealedTransport.generateKey, Redacted.value)
    assert.notStrictEqual(yield* generate, yield* generate)
  }))
