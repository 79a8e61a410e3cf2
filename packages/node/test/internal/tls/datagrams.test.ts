import { Address } from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { constVoid } from "effect/Function"
import { Duplex } from "node:stream"
import { isAnyTransportBehind, makeSend } from "../../../src/internal/tls/datagrams.ts"
import type { Secured } from "../../../src/internal/tls/handshake.ts"

const idle = Address.make("127.0.0.1:1")
const busy = Address.make("127.0.0.1:2")
const dead = Address.make("127.0.0.1:3")

/** Each write to `idle` ends at once, and no write to `busy` does. No connection to `dead` opens. */
const open = (to: Address): Effect.Effect<Secured> => {
  if (to === dead) return Effect.never
  const stream = new Duplex({ read: constVoid, write: (_bytes, _encoding, done) => to === idle && done() })
  return Effect.succeed({ stream } as Secured)
}

const cases = [
  { title: "one of its channels holds a datagram back", peers: [idle, busy, busy], size: 1, isBehind: true },
  { title: "one of its channels drops datagrams", peers: [idle, busy], size: 256 * 1024, isBehind: true },
  { title: "none of its channels is connected", peers: [dead], size: 1, isBehind: true },
  { title: "only the channel to a dead member waits", peers: [idle, dead], size: 1, isBehind: false }
]

describe("a transport with TLS", () => {
  for (const { isBehind, peers, size, title } of cases) {
    it.effect(`is ${isBehind ? "" : "not "}behind if ${title}`, () =>
      Effect.gen(function*() {
        const send = yield* makeSend(open)
        for (const peer of peers) {
          send(peer, new Uint8Array(size))
          yield* Effect.yieldNow
        }
        assert.strictEqual(isAnyTransportBehind(), isBehind)
      }))
  }
})
