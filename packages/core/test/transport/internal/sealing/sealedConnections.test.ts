import { Cipher } from "@effect-gossip/core/Cipher"
import { cipher } from "@effect-gossip/core/PortableCipher"
import { assert, describe, it } from "@effect/vitest"
import { Bytes, Effect, Fiber } from "effect"
import { ByteQueue } from "../../../../src/internal/collections/byteQueue.ts"
import { derive, makeKey } from "../../../../src/transport/internal/sealing/clusterKeys.ts"
import { CipherState } from "../../../../src/transport/internal/sealing/noise.ts"
import { Records } from "../../../../src/transport/internal/sealing/records.ts"
import { reasonOf, reasonTagOf } from "../../../support/failures.ts"
import {
  acceptAll,
  collidingKey,
  connect,
  type Mode,
  newKey,
  oldKey,
  plainTransport,
  seal,
  settle,
  test
} from "./sealing.ts"

const start = Effect.fnUntraced(function*(index: number, keys?: string, mode?: Mode) {
  const node = yield* seal(yield* plainTransport(index), keys, mode)
  return { ...node, accepted: yield* acceptAll(node) }
})

/** A client has sent its first message to an attacker, which has opened its own connection to the server. */
const intercept = Effect.fnUntraced(function*(mode?: Mode) {
  const [client, server, attacker] = yield* Effect.all([start(0, oldKey, mode), start(1), plainTransport(2)])
  const accepted = yield* acceptAll(attacker)
  const connecting = yield* Effect.forkScoped(connect(client, attacker))
  const toServer = yield* connect(attacker, server)
  const toClient = accepted[0]!
  /** Relays the handshake, and returns both ends and the bytes of the client. */
  const relay = Effect.gen(function*() {
    yield* toServer.write(toClient.bytes())
    yield* toClient.write(toServer.bytes())
    yield* toServer.write(toClient.bytes().subarray(52))
    const recorded = Bytes.concat(toClient.chunks.splice(0))
    return { sender: yield* Fiber.join(connecting), receiver: server.accepted[0]!, recorded }
  })
  return { client, server, attacker, accepted, connecting, toClient, toServer, relay }
})

const flip = (bytes: Uint8Array, index: number) => bytes.with(index, bytes.at(index)! ^ 1)

describe("a handshake", () => {
  test("with a wrong key warns on both sides, and names the key", function*() {
    const [client, server] = yield* Effect.all([start(0), start(1, newKey)])
    assert.strictEqual(yield* reasonTagOf(connect(client, server)), "NotAuthenticated")
    for (const { accepted, refusals, warnings } of [client, server]) {
      assert.deepStrictEqual([accepted, refusals], [[], ["UnknownKey"]])
      assert.match(warnings[0]!, /key 76bf.*Give all nodes the same keys/)
    }
  })

  test("tries all keys that have the same id", function*() {
    const server = yield* start(1, `${collidingKey},${oldKey}`)
    yield* connect(yield* start(0), server)
    assert.lengthOf(server.accepted, 1)
  })

  test("with any changed byte ends at once, and costs no X25519", function*() {
    let keyPairs = 0
    const keyPair: typeof cipher.keyPair = (key) => {
      keyPairs++
      return cipher.keyPair(key)
    }
    const { attacker, toClient } = yield* intercept()
    const server = yield* Effect.provideService(start(3), Cipher, { ...cipher, keyPair })
    for (let index = 0; index < 52; index++) {
      const end = yield* connect(attacker, server)
      yield* end.write(flip(toClient.bytes(), index))
      assert.deepStrictEqual([...end.bytes()], [[0xe7, 3], [0xe7, 2]][index] ?? [0xe7, 1])
      assert.strictEqual(server.refusals[index], ["UnencryptedPeer", "ForeignVersion"][index] ?? "UnknownKey")
      assert.isDefined(end.code)
    }
    assert.deepStrictEqual([keyPairs, server.accepted], [0, []])
  })

  test("from a recording does not reach the handler", function*() {
    const { attacker, relay, server } = yield* intercept()
    const { recorded } = yield* relay
    const end = yield* connect(attacker, server)
    yield* end.write(recorded)
    assert.deepStrictEqual([server.accepted.length, server.refusals, end.code], [1, ["BadSeal"], 1000])
  })

  test("without a confirmation ends after 10 s", function*() {
    const { server, toClient, toServer } = yield* intercept()
    yield* toServer.write(toClient.bytes())
    yield* Effect.sleep("10 seconds")
    assert.deepStrictEqual([server.accepted, server.refusals, toServer.code], [[], ["SlowHandshake"], 1000])
  })

  test("with an ephemeral key of low order fails", function*() {
    const keyPair = () => ({ publicKey: new Uint8Array(32), sharedSecret: () => new Uint8Array(32) })
    const weak = yield* Effect.provideService(start(0), Cipher, { ...cipher, keyPair })
    const node = yield* Effect.provideService(start(1), Cipher, cipher)
    assert.strictEqual(yield* reasonTagOf(connect(weak, node)), "NotAccepted")
    assert.strictEqual(yield* reasonTagOf(connect(node, weak)), "NotAuthenticated")
    assert.deepStrictEqual(node.refusals, ["BadSeal", "BadSeal"])
  })

  test("succeeds while a stranger holds 300 silent connections", function*() {
    const [client, server, stranger] = yield* Effect.all([start(0), start(1), plainTransport(2)])
    const silent = yield* Effect.replicateEffect(connect(stranger, server), 300)
    assert.lengthOf(silent.filter(({ code }) => code === undefined), 256)
    yield* connect(client, server)
    assert.lengthOf(server.accepted, 1)
  })

  test("with an HTTP server names the wrong port, and reports no forged traffic", function*() {
    const { client, connecting, toClient } = yield* intercept()
    yield* toClient.write("HTTP/1.1 400 Bad Request")
    assert.include((yield* Effect.flip(Fiber.join(connecting))).message, "wrong port")
    assert.deepStrictEqual(client.refusals, [])
  })

  for (
    const [name, reason, forge] of [
      ["a refusal of the key", "UnknownKey", () => Uint8Array.of(0xe7, 1)],
      ["a refusal of the version", "ForeignVersion", () => Uint8Array.of(0xe7, 2)],
      ["the claim that the peer has no key", "UnknownKey", () => Uint8Array.of(0xe7, 4)],
      ["an unknown status", "BadSeal", (answer: Uint8Array) => answer.with(1, 5)],
      ["a plain answer", "BadSeal", (answer: Uint8Array) => answer.with(0, 0xe6)],
      ["a changed answer", "BadSeal", (answer: Uint8Array) => flip(answer, -1)]
    ] as const
  ) {
    test(`fails after ${name}, and the node keeps sealing`, function*() {
      const { accepted, attacker, client, connecting, toClient, toServer } = yield* intercept("send")
      yield* toServer.write(toClient.bytes())
      yield* toClient.write(forge(toServer.bytes()))
      assert.strictEqual(yield* reasonTagOf(Fiber.join(connecting)), "NotAuthenticated")
      assert.deepStrictEqual([client.refusals, toClient.code], [[reason], 1000])
      yield* Effect.forkScoped(connect(client, attacker))
      yield* settle
      assert.deepStrictEqual(accepted.map(({ bytes }) => [bytes()[0], bytes().length]), [[0xe7, 52], [0xe7, 52]])
    })
  }
})

describe("a record", () => {
  test("is as large as Noise allows", function*() {
    const { relay, toClient, toServer } = yield* intercept()
    const { receiver, sender } = yield* relay
    yield* sender.write("a".repeat(30_000), "b".repeat(50_000))
    yield* toServer.write(toClient.bytes())
    assert.deepStrictEqual(receiver.chunks.map(({ length }) => length).filter(Boolean), [65_518, 14_482])
    assert.strictEqual(receiver.text(), "a".repeat(30_000) + "b".repeat(50_000))
  })

  test("that is incomplete yields an empty chunk", function*() {
    const { relay, toClient, toServer } = yield* intercept()
    const { receiver, sender } = yield* relay
    yield* sender.write("a")
    yield* toServer.write(toClient.bytes().subarray(0, -1))
    assert.deepStrictEqual(receiver.chunks, [new Uint8Array(0)])
  })

  for (const attack of ["changed", "repeated", "skipped", "empty"] as const) {
    test(`that is ${attack} resets the connection`, function*() {
      const { relay, server, toClient, toServer } = yield* intercept()
      const { receiver, sender } = yield* relay
      for (const text of "abc") yield* sender.write(text)
      const record = (index: number) => toClient.bytes().subarray(20 * index, 20 * index + 20)
      const forged = { changed: flip(record(1), 3), repeated: record(0), skipped: record(2), empty: new Uint8Array(2) }
      yield* toServer.write(record(0))
      yield* toServer.write(forged[attack])
      assert.deepStrictEqual([receiver.text(), server.refusals], ["a", ["BadSeal"]])
      assert.deepStrictEqual([receiver.code, toServer.code], [1006, 1006])
    })
  }
})

describe("a key proof", () => {
  const hash = new Uint8Array(32)
  const key = makeKey(new Uint8Array(32).fill(1))

  /** Gives a record to a responder. Returns whether it proves `key`, or `undefined` if the record is invalid. */
  const proves = (type: number, ...proofs: ReadonlyArray<Uint8Array>) => {
    const state = () => new CipherState(cipher, hash)
    const records = new Records({ role: "responder", hash, sending: state(), receiving: state() }, makeKey(hash))
    const message = Bytes.concat(state().encrypt(Bytes.concat([Uint8Array.of(type), ...proofs])))
    const queue = new ByteQueue()
    queue.push(Uint8Array.of(message.length >> 8, message.length, ...message))
    return records.open(queue) && records.peerHolds(key)
  }
  const proof = derive(key.secret, "initiator proof", hash)

  it("counts as the last of 8", () => assert.isTrue(proves(1, new Uint8Array(7 * 32), proof)))
  it("is invalid as the last of 9", () => assert.isUndefined(proves(1, new Uint8Array(8 * 32), proof)))
  it("is invalid in a record of an unknown type", () => assert.isUndefined(proves(2, proof)))
  it("does not count if it is cut short", () => assert.isFalse(proves(1, proof.subarray(0, 1))))
  it("does not count if it is sent back", () => assert.isFalse(proves(1, derive(key.secret, "responder proof", hash))))
  it("does not count on another connection", () =>
    assert.isFalse(proves(1, derive(key.secret, "initiator proof", flip(hash, 0)))))
})

describe("a change of keys", () => {
  const connected = Effect.gen(function*() {
    const nodes = yield* Effect.all([start(0), start(1)])
    return { nodes, ends: [yield* connect(...nodes), nodes[1].accepted[0]!] as const }
  })

  test("keeps an idle connection through a rotation and back", function*() {
    const { ends, nodes } = yield* connected
    for (const keys of [[oldKey, newKey], [newKey, oldKey], [newKey], [newKey, oldKey], [oldKey, newKey], [oldKey]]) {
      for (const node of nodes) yield* node.setKeys(...keys)
    }
    for (const end of ends) yield* end.write("open")
    assert.deepStrictEqual(ends.map(({ text }) => text()), ["open", "open"])
  })

  for (const [index, role] of ["initiator", "responder"].entries()) {
    test(`at the ${role} resets a connection whose peer has only the removed key`, function*() {
      const { ends, nodes } = yield* connected
      yield* nodes[index]!.setKeys(collidingKey, oldKey)
      assert.deepStrictEqual(ends.map(({ code }) => code), [undefined, undefined])
      yield* nodes[index]!.setKeys(collidingKey)
      assert.deepStrictEqual([ends.map(({ code }) => code), nodes[index]!.refusals], [[1006, 1006], ["RemovedKey"]])
    })
  }

  test("resets a connection whose key is removed during the handshake", function*() {
    const { server, toClient, toServer } = yield* intercept()
    yield* toServer.write(toClient.bytes())
    const { length } = toClient.bytes()
    yield* toClient.write(toServer.bytes())
    yield* server.setKeys(newKey)
    yield* toServer.write(toClient.bytes().subarray(length))
    assert.deepStrictEqual([toServer.code, server.refusals, server.accepted], [1006, ["RemovedKey"], []])
  })

  test("discards the unread bytes of a peer that has only the removed key", function*() {
    const client = yield* start(0)
    const server = yield* seal(yield* plainTransport(1))
    yield* server.accept((_, { writer }) =>
      Effect.flatMap(writer, ({ write }) => write("late")).pipe(Effect.scoped, Effect.orDie)
    )
    const { pull } = yield* (yield* client.connect(server.address)).reader
    yield* client.setKeys(newKey)
    assert.include(yield* reasonOf(pull), { code: 1006 })
  })

  test("does not warn about a closed connection", function*() {
    const [client, server] = yield* Effect.all([start(0), start(1)])
    yield* Effect.scoped(connect(client, server))
    yield* client.setKeys(newKey)
    assert.deepStrictEqual(client.refusals, [])
  })
})

describe("a migration", () => {
  const modes = ["accept", "send", "require"] as const
  for (const [from, to] of modes.flatMap((from) => modes.map((to) => [from, to] as const))) {
    const isRefused = from === "accept" && to === "require"
    test(`${isRefused ? "refuses" : "accepts"} a connection from ${from} to ${to}`, function*() {
      const server = yield* start(1, oldKey, to)
      const end = yield* connect(yield* start(0, oldKey, from), server)
      yield* end.write("one")
      yield* Effect.ignore(end.write(" two"))
      assert.strictEqual(end.connection.isEncrypted === true, from !== "accept")
      assert.deepStrictEqual(server.accepted.map(({ text }) => text()), isRefused ? [] : ["one two"])
    })
  }
})
