/** Tests that a peer which never answers, such as a frozen process, does not hold up the traffic to other peers. */
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { echo, endOf } from "./ends.ts"
import type { Register } from "./fixture.ts"
import { bytes, numbers } from "./helpers.ts"
import { orDieAfter } from "./waits.ts"

/** Bytes that the test sends to the unresponsive peer. They exceed the buffers of a TCP socket, so that a write waits. */
const backlog = 6 * 1024 * 1024

export const unresponsivePeer = (test: Register): void =>
  test(
    "a peer that never answers delays no other peer",
    Effect.fnUntraced(function*({ open, openUnresponsive, settle, settleTime }) {
      const unresponsive = yield* openUnresponsive
      const [sender, healthy] = [yield* open(), yield* open()]
      const receiver = yield* healthy.datagrams
      yield* healthy.accept(echo)

      yield* Effect.forkScoped(Effect.ignore(sender.connect(unresponsive)))
      const datagram = new Uint8Array(sender.maxDatagramSize)
      for (let sent = 0; sent < backlog; sent += datagram.length) {
        yield* Effect.ignore(sender.send(unresponsive, datagram))
      }
      yield* settle

      const talkToHealthyPeer = Effect.gen(function*() {
        const end = yield* endOf(yield* sender.connect(healthy.address))
        yield* end.write(bytes(1))
        assert.deepStrictEqual(numbers(yield* end.read(1)), [1])
        yield* sender.send(healthy.address, bytes(2))
        const [packet] = yield* receiver.pull
        assert.deepStrictEqual(numbers(packet.payload), [2])
      })
      // The limit is short, 1 s by default, because a delay of that length already makes a probe fail.
      yield* orDieAfter("healthyPeer", talkToHealthyPeer, 10 * settleTime / 1000)
    })
  )
