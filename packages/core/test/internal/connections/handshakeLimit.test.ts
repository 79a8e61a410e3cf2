import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as TestClock from "effect/testing/TestClock"
import * as Address from "../../../src/Address.ts"
import { HandshakeLimit, handshakeTimeout } from "../../../src/internal/connections/handshakeLimit.ts"

const capacity = 256

/** Starts a handshake that never ends. */
const startSilent = (limit: HandshakeLimit, host: string, port = 1) =>
  Effect.forkChild(limit.run(Address.makeUnsafe({ host, port }), Effect.never), { startImmediately: true })

describe("HandshakeLimit", () => {
  it.effect("ends a handshake after the timeout", () =>
    Effect.gen(function*() {
      const fiber = yield* startSilent(new HandshakeLimit(), "10.0.0.1")
      yield* TestClock.adjust(handshakeTimeout - 1)
      assert.isUndefined(fiber.pollUnsafe())
      yield* TestClock.adjust(1)
      assert.deepStrictEqual(fiber.pollUnsafe(), Exit.succeed(Option.none()))
    }))

  it.effect("at the limit, ends the oldest handshakes of the host that has the most", () =>
    Effect.gen(function*() {
      const limit = new HandshakeLimit()
      const fibers = [yield* startSilent(limit, "10.0.0.1")]
      for (let port = 1; port <= capacity; port++) fibers.push(yield* startSilent(limit, "10.0.0.2", port))
      yield* TestClock.adjust(1)
      fibers.push(yield* startSilent(limit, "10.0.0.3"))
      yield* TestClock.adjust(1)
      assert.deepStrictEqual(fibers.flatMap((fiber, index) => fiber.pollUnsafe() === undefined ? [] : [index]), [1, 2])
    }))

  it("lets a member have several handshakes while strangers have one for each address", () => {
    const limit = new HandshakeLimit()
    const closed: Array<string> = []
    const hosts = [...Array.from({ length: capacity }, (_, index) => `10.1.0.${index}`), ...Array(4).fill("10.0.0.1")]
    for (const host of hosts) limit.add(host, () => closed.push(host))
    assert.deepStrictEqual(closed, hosts.slice(0, 4))
  })

  it("displaces a busy connection last", () => {
    const limit = new HandshakeLimit()
    const closed: Array<boolean> = []
    for (const isBusy of [true, false]) limit.add("10.0.0.1", () => closed.push(isBusy), () => isBusy)
    assert.deepStrictEqual([limit.displace(), limit.displace(), limit.displace()], [true, true, false])
    assert.deepStrictEqual(closed, [false, true])
  })

  it.effect("does not count a handshake that has succeeded, has failed or was interrupted", () =>
    Effect.gen(function*() {
      const limit = new HandshakeLimit()
      const from = Address.fromStringUnsafe("10.0.0.1:2")
      const oldest = yield* startSilent(limit, "10.0.0.1")
      for (let i = 0; i < capacity; i++) {
        assert.deepStrictEqual(yield* limit.run(from, Effect.succeed(i)), Option.some(i))
        assert.strictEqual(yield* Effect.flip(limit.run(from, Effect.fail(i))), i)
        yield* Fiber.interrupt(yield* startSilent(limit, "10.0.0.1"))
      }
      assert.isUndefined(oldest.pollUnsafe())
    }))
})
