/**
 * Tests that a transport limits its unfinished handshakes, and still serves members of the cluster. In these tests, a
 * stranger opens connections, but never performs the handshake.
 */
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { echo, roundTrip } from "./ends.ts"
import type { Register } from "./fixture.ts"
import { waitFor } from "./waits.ts"

/** The maximum number of unfinished handshakes that a transport may keep. */
const limit = 256
const excess = 20

export const strangers = (register: Register): void =>
  register(
    `a transport with a handshake keeps at most ${limit} unfinished ones, and still serves members`,
    Effect.fnUntraced(function*({ open, openStranger, settle }) {
      const [server, member] = [yield* open(), yield* open()]
      // Skip a transport without its own handshake. Such a transport passes each connection straight to the node, and
      // the node limits the unfinished handshakes.
      if (server.protection === undefined && openStranger === undefined) return
      assert(openStranger !== undefined, "a transport with `protection` needs the option `stranger` of the suite")
      yield* server.accept(echo)
      const stranger = yield* openStranger
      const before = yield* waitFor("connection", member.connect(server.address))
      const [{ pull }, { write }] = [yield* before.reader, yield* before.writer]
      const ping = waitFor("bytes", Effect.andThen(write(Uint8Array.of(1)), pull))
      yield* ping

      let closed = 0
      const stall = Effect.gen(function*() {
        const { pull } = yield* (yield* stranger.connect(server.address)).reader
        yield* Effect.forkScoped(Effect.catch(Effect.forever(pull), () => Effect.sync(() => closed++)))
      })
      yield* Effect.replicateEffect(stall, limit + excess, { concurrency: 32 })
      for (let round = 0; round < 10; round++) if (closed < excess) yield* settle
      assert.isAtLeast(closed, excess, "too many unfinished handshakes stay open. Run them in a `HandshakeLimit`")
      assert.deepStrictEqual(yield* roundTrip(member, server.address, Uint8Array.of(2)), Uint8Array.of(2))
      yield* ping
    })
  )
