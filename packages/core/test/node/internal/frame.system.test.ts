import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import { fieldId, toCodec } from "effect/encoding/SchemaBinary"
import * as Equal from "effect/Equal"
import * as Schema from "effect/Schema"
import { varySeed } from "../../../../testkit/src/internal/seedPrefix.ts"
import * as Address from "../../../src/Address.ts"
import { fromStringUnsafe } from "../../../src/Address.ts"
import { decode } from "../../../src/node/internal/frame.ts"
import * as Arbitraries from "../../support/arbitraries.ts"
import { generator } from "../../support/generator.ts"
import { scaled } from "../../support/scale.ts"
import type { Message } from "../../support/wire.ts"
import * as Frame from "../../support/wire.ts"

/** Number of hostile frames. */
const frames = scaled(4000, 100_000)

const cluster = Frame.clusterHash("test")
const address = Address.fromStringUnsafe("10.0.0.1:7946")
const alive: Message = { _tag: "Alive", id: "a", address, incarnation: 1, protocolVersion: 1 }
const ping: Message = { _tag: "Ping", nonce: 1, target: "a", table: 2 }
const left: Message = { _tag: "Left", id: "b", address, incarnation: 5, age: 7 }

const frameOf = (...messages: ReadonlyArray<Message>) => Frame.assemble(cluster, messages.map(Frame.encodeMessage))

const dropped = (...reasons: ReadonlyArray<Frame.DropReason>) => ({ messages: [], encoded: [], dropped: reasons })

const reasons: ReadonlyArray<string> = ["Malformed", "ForeignVersion", "UndecodableMessage"]

/**
 * Checks the properties that every decoded frame must have. This function runs very often, so it does not call `assert`
 * for each property, which would be slow.
 */
const check = (frame: Uint8Array, { dropped, encoded, messages }: Frame.Decoded<Message>) => {
  const size = encoded.reduce((sum, bytes) => sum + bytes.length, 0)
  if (
    messages.length + dropped.length === 0 || encoded.length !== messages.length ||
    size > Math.max(0, frame.length - Frame.headerSize) || !dropped.every((reason) => reasons.includes(reason))
  ) assert.fail(`${frame} gives ${messages.length} messages and drops ${dropped}`)
}

/** The CPU time of this thread, in milliseconds. Unlike the wall clock, it leaves out the waits of a busy machine. */
const cpuTime = () => process.threadCpuUsage().user / 1000

describe("Frame", () => {
  it.prop(
    "a frame contains its messages in order, with their bytes",
    { messages: Arbitrary.array(Arbitraries.message, { minLength: 1, maxLength: 6 }) },
    ({ messages }) => {
      const encoded = messages.map(Frame.encodeMessage)
      assert.deepStrictEqual(Frame.decode(Frame.assemble(cluster, encoded)), {
        messages,
        encoded,
        dropped: []
      })
    },
    { arbitrary: { runs: 200 } }
  )

  it("a frame starts with the magic byte, the version and the hash of the cluster name", () => {
    const frame = Frame.encode(0x01020304, ping)
    assert.deepStrictEqual([...frame.subarray(0, Frame.headerSize)], [0xe6, 4, 1, 2, 3, 4, 0, 0, 0, 0])
  })

  it("a datagram names its recipient and its sender", () => {
    const sender = Frame.senderHash({ id: "a", address: fromStringUnsafe("10.0.0.1:7946") })
    const frame = Frame.assemble(Frame.toName(0x01020304, "b"), [], sender)
    assert.strictEqual(Hex.encode(frame), "e604eacb2c82b36339ec")
  })

  it("a node of another cluster accepts none of the destinations of its namesake", () => {
    const node = { id: "a", address: fromStringUnsafe("10.0.0.1:7946") }
    const all = ["a", "b"].flatMap((name) => Frame.destinationsOf(Frame.clusterHash(name), node))
    assert.strictEqual(new Set(all).size, 6)
  })

  it("a frame is dropped completely if it has another version", () => {
    const frame = frameOf(alive)
    frame[1] = 2
    assert.deepStrictEqual(Frame.decode(frame), dropped("ForeignVersion"))
  })

  it("a frame is malformed if its first byte is wrong", () => {
    const frame = frameOf(alive)
    frame[0] = 0x47
    assert.deepStrictEqual(Frame.decode(frame), dropped("Malformed"))
  })

  it("a frame is malformed if its header is incomplete or if it contains no message", () => {
    const frame = frameOf(alive)
    for (let size = 0; size <= Frame.headerSize; size++) {
      assert.deepStrictEqual(Frame.decode(frame.subarray(0, size)), dropped("Malformed"))
    }
  })

  it("a truncated frame yields its complete messages, and counts as malformed unless it ends on a message boundary", () => {
    const messages: ReadonlyArray<Message> = [alive, ping, left, { _tag: "Ack", nonce: 1 }]
    const encoded = messages.map(Frame.encodeMessage)
    const frame = Frame.assemble(cluster, encoded)
    const ends = encoded.map((_, i) =>
      encoded.slice(0, i + 1).reduce((sum, bytes) => sum + bytes.length, Frame.headerSize)
    )
    for (let size = Frame.headerSize + 1; size < frame.length; size++) {
      const decoded = Frame.decode(frame.subarray(0, size))
      assert.deepStrictEqual(decoded.messages, messages.filter((_, i) => ends[i]! <= size))
      assert.deepStrictEqual(decoded.dropped, ends.includes(size) ? [] : ["Malformed"])
    }
  })

  it("if one message is of an unknown kind, only this message is dropped", () => {
    const Unknown = Schema.Union([
      Schema.TaggedStruct("Rumor", { text: Schema.String.pipe(fieldId(1)) }),
      Schema.TaggedStruct("Digest", { text: Schema.String.pipe(fieldId(1)) })
    ])
    const unknown = Schema.encodeSync(toCodec(Unknown))({ _tag: "Rumor", text: "psst" })
    const frame = Frame.assemble(cluster, [Frame.encodeMessage(alive), unknown, Frame.encodeMessage(left)])
    const decoded = Frame.decode(frame)
    assert.deepStrictEqual(decoded.messages, [alive, left])
    assert.deepStrictEqual(decoded.dropped, ["UndecodableMessage"])
  })

  it("if one message is invalid, only this message is dropped", () => {
    const broken = Frame.encodeMessage(alive).slice()
    broken[broken.length - 1] = 0 // a protocol version of 0
    const frame = Frame.assemble(cluster, [Frame.encodeMessage(ping), broken, Frame.encodeMessage(left)])
    const decoded = Frame.decode(frame)
    assert.deepStrictEqual(decoded.messages, [ping, left])
    assert.deepStrictEqual(decoded.dropped, ["UndecodableMessage"])
  })

  it("the decoder skips messages that the duplicate filter knows, without decoding them", () => {
    const frame = frameOf(alive, ping, left)
    const second = Frame.encodeMessage(ping)
    const heard: Array<Message> = []
    const decoded = decode(frame, {
      skip: (bytes, start, end) =>
        end - start === second.length && second.every((byte, i) => bytes[start + i] === byte),
      decode: (bytes) => {
        heard.push(Frame.decodeMessage(bytes)!)
        return heard.at(-1)
      }
    })
    assert.deepStrictEqual(decoded.messages, [alive, left])
    assert.deepStrictEqual(heard, [alive, left])
    assert.deepStrictEqual(decoded.dropped, [])
  })

  it("an invalid message cannot be encoded", () => {
    assert.throws(() => Frame.encodeMessage({ ...alive, id: "a b" }))
  })
})

describe("hostile frames", () => {
  const random = generator("hostile frames")

  it.effect(`a hostile frame never causes an exception in the decoder: ${frames} random, mutated and truncated frames`, () =>
    Effect.gen(function*() {
      const messages = yield* Arbitrary.sampleEffect(Arbitraries.message, {
        count: 400,
        seed: varySeed("hostile"),
        size: 20
      })
      const encoded = messages.map((message) => Frame.encodeMessage(message).slice())
      const pick = <A>(values: ReadonlyArray<A>): A => values[random.int(values.length)]!
      const real = () => Frame.assemble(cluster, Array.from({ length: 1 + random.int(4) }, () => pick(encoded)))
      const kinds: ReadonlyArray<() => Uint8Array> = [
        // random bytes
        () => random.bytes(random.int(120)),
        // random bytes after a header
        () => Frame.assemble(cluster, [random.bytes(random.int(120))]),
        // random bytes after a header and a length
        () => {
          const body = random.bytes(1 + random.int(100))
          return Frame.assemble(cluster, [Uint8Array.of(body.length), body])
        },
        // flipped bits
        () => {
          const frame = real()
          for (let i = 1 + random.int(4); i > 0; i--) frame[random.int(frame.length)]! ^= 1 << random.int(8)
          return frame
        },
        // changed bytes after the header
        () => {
          const frame = real()
          for (let i = 1 + random.int(8); i > 0; i--) {
            frame[Frame.headerSize + random.int(frame.length - Frame.headerSize)] = pick([
              0,
              1,
              0x7f,
              0x80,
              0xff,
              random.int(256)
            ])
          }
          return frame
        },
        // a truncated frame
        () => {
          const frame = real()
          return frame.subarray(0, random.int(frame.length))
        },
        // the start of one frame and the end of another
        () => {
          const [first, second] = [real(), real()]
          return Uint8Array.from([
            ...first.subarray(0, random.int(first.length)),
            ...second.subarray(random.int(second.length))
          ])
        },
        // a message with a changed length
        () => {
          const bytes = pick(encoded).slice()
          bytes[0] = random.int(256)
          return Frame.assemble(cluster, [pick(encoded), bytes, pick(encoded)])
        }
      ]
      let decodedMessages = 0
      let drops = 0
      let longest = 0
      for (let i = 0; i < frames; i++) {
        const frame = kinds[i % kinds.length]!()
        const copy = frame.slice()
        const start = cpuTime()
        const decoded = Frame.decode(frame)
        longest = Math.max(longest, cpuTime() - start)
        check(frame, decoded)
        decodedMessages += decoded.messages.length
        drops += decoded.dropped.length
        if (frame.some((byte, i) => byte !== copy[i])) assert.fail(`${copy} was changed`)
      }
      // check the test itself: some messages must have been decoded, and some dropped
      assert.isAbove(decodedMessages, frames / 10)
      assert.isAbove(drops, frames / 2)
      // allow a few slow frames, because garbage collection can cause a delay
      assert.isBelow(longest, 2000)
    }))

  it("every decoded message can be encoded again, so that nodes can relay it", () => {
    const bytes = Frame.encodeMessage(alive)
    let changedMessages = 0
    for (let i = 0; i < 2000; i++) {
      const mutated = bytes.slice()
      mutated[random.int(mutated.length)] = random.int(256)
      for (const message of Frame.decode(Frame.assemble(cluster, [mutated])).messages) {
        assert.deepStrictEqual(Frame.decode(frameOf(message)).messages, [message])
        if (!Equal.equals(message, alive)) changedMessages++
      }
    }
    // check the test itself: some mutations must have given another valid message
    assert.isAbove(changedMessages, 50)
  })

  const huge: ReadonlyArray<readonly [string, Uint8Array]> = [
    ["a message of 2^28 bytes", Uint8Array.of(0x80, 0x80, 0x80, 0x80, 0x01, 0, 0, 0)],
    ["a message of 2^28 - 1 bytes", Uint8Array.of(0xff, 0xff, 0xff, 0x7f, 0, 0, 0, 0)],
    ["a length without end", new Uint8Array(40).fill(0xff)],
    ["messages without length", new Uint8Array(1394)]
  ]
  for (const [what, body] of huge) {
    it(`a frame with ${what} is malformed`, () => {
      assert.deepStrictEqual(Frame.decode(Frame.assemble(cluster, [body])), dropped("Malformed"))
    })
  }

  it("huge length fields for arrays, names or metadata do not slow down decoding", () => {
    const sync: Message = {
      _tag: "SyncRequest",
      id: "a",
      address,
      table: 1,
      updates: [alive as never, left as never],
      buckets: new Uint8Array(256)
    }
    const bytes = Frame.encodeMessage(sync).slice()
    const lengths = [
      [0xff],
      [0xff, 0x7f],
      [0xff, 0xff, 0x7f],
      [0x80, 0x80, 0x80, 0x80, 0x01],
      [0xff, 0xff, 0xff, 0xff, 0x0f]
    ]
    const start = cpuTime()
    // replace each byte, one after another, by a length that is too large
    for (let at = 0; at < Math.min(bytes.length, 120); at++) {
      for (const length of lengths) {
        const changed = Uint8Array.from([...bytes.subarray(0, at), ...length, ...bytes.subarray(at + 1)])
        const size = changed.length - 2
        if (at > 1) {
          changed[0] = 0x80 | (size & 0x7f)
          changed[1] = size >> 7
        }
        const frame = Frame.assemble(cluster, [changed])
        check(frame, Frame.decode(frame))
      }
    }
    assert.isBelow(cpuTime() - start, 1000)
  })

  it("a hostile frame is decoded within seconds even if it has the maximum size", () => {
    const size = 4 * 1024 * 1024
    const ack = Frame.encodeMessage({ _tag: "Ack", nonce: 1 })
    const acks = Frame.assemble(
      0,
      Array.from({ length: size / 16 }, () => ack)
    )
    const bodies: ReadonlyArray<Uint8Array> = [
      new Uint8Array(size).fill(1),
      new Uint8Array(size).fill(0x7f),
      random.bytes(size),
      acks.subarray(Frame.headerSize)
    ]
    for (const body of bodies) {
      const frame = Frame.assemble(cluster, [body])
      const start = cpuTime()
      check(frame, Frame.decode(frame))
      assert.isBelow(cpuTime() - start, 5000)
    }
  })

  it("after 64 undecodable messages, the rest of the frame is dropped", () => {
    const bad = Uint8Array.of(1, 0)
    const frame = Frame.assemble(cluster, [...Array.from({ length: 64 }, () => bad), Frame.encodeMessage(alive)])
    const decoded = Frame.decode(frame)
    assert.deepStrictEqual(decoded.messages, [])
    assert.deepStrictEqual(decoded.dropped, [
      ...Array.from({ length: 64 }, () => "UndecodableMessage" as const),
      "Malformed"
    ])
    const fewer = Frame.decode(Frame.assemble(cluster, [bad, bad, Frame.encodeMessage(alive), bad]))
    assert.deepStrictEqual(fewer.messages, [alive])
    assert.strictEqual(fewer.dropped.length, 3)
  })
})
