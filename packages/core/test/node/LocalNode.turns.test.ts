import type * as Address from "@effect-gossip/core/Address"
import type { Transport } from "@effect-gossip/core/Transport"
import { assert, describe, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { constVoid } from "effect/Function"
import * as TestClock from "effect/testing/TestClock"
import { RecordType } from "../../src/node/internal/link/connections/records.ts"
import { recordsOf } from "../support/records.ts"
import * as Frame from "../support/wire.ts"
import { cluster, here, peer, setup, syncRequest } from "./probedNode.ts"

describe("LocalNode: timers and turns", () => {
  it.effect("runs each timer when it is due", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      yield* fixture.send({ _tag: "Ack", nonce: 7 })
      yield* TestClock.adjust("40 millis")
      assert.notInclude(fixture.events, "due early")
      yield* TestClock.adjust("20 millis")
      assert.include(fixture.events, "due early")
      assert.notInclude(fixture.events, "due late")
      yield* TestClock.adjust("60 millis")
      assert.deepStrictEqual(fixture.events, ["started", "due early", "due late"])
    }))

  it.effect("handles other inputs while a timer sets itself again without a delay", () =>
    Effect.gen(function*() {
      const { askCallback } = yield* setup()
      let rounds = 0
      let limit = 100_000
      yield* askCallback<void>(({ context }, complete) => {
        const round = () => ++rounds < limit && context.setTimer(0, round)
        round()
        complete()
      })
      yield* Effect.yieldNow
      yield* askCallback((_, complete) => complete(limit = 0))
      assert.isBelow(rounds, 100_000)
    }))

  it.effect("marks the start and the end of the step for a message, a timer and a command", () =>
    Effect.gen(function*() {
      const { events, machine, askCallback, send } = yield* setup()
      Object.assign(machine(), { onStepStart: () => events.push("("), onStepEnd: () => events.push(")") })
      yield* send({ _tag: "Ack", nonce: 7 })
      yield* TestClock.adjust("60 millis")
      yield* askCallback((_, complete) => complete(events.push("command")))
      assert.strictEqual(events.join(" "), "started ( ) ( ) due early ( command )")
    }))

  for (const [caller, millis, most] of [["never pauses", 0, 32], ["computes between them", 5, 1]] as const) {
    it.effect(`runs timers between the commands of a caller that ${caller}`, () =>
      Effect.gen(function*() {
        let nanos = 0n
        const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
        const { askCallback } = yield* Effect.provideService(setup(), Clock.Clock, clock)
        let [commands, delay] = [0, 0]
        while (commands < 100) {
          const number = commands++
          yield* askCallback<void>(({ context }, complete) => {
            context.setTimer(0, () => delay = Math.max(delay, commands - 1 - number))
            complete()
          })
          nanos += BigInt(millis * 1e6)
        }
        assert.strictEqual(delay, most)
      }))
  }

  it.effect("runs timers after at most eight slow requests", () =>
    Effect.gen(function*() {
      let nanos = 0n
      const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
      const { connect, machine } = yield* Effect.provideService(setup(), Clock.Clock, clock)
      const steps: Array<string> = []
      Object.assign(machine(), {
        respond: () => {
          steps.push("request")
          machine().context.setTimer(0, () => steps.push("timer"))
          nanos += 5_000_000n
        }
      })
      const peers = yield* Effect.replicateEffect(connect(), 10)
      yield* Effect.forEach(peers, ({ ask }) => ask(syncRequest), { concurrency: 10 })
      assert.strictEqual(steps.indexOf("timer"), 8)
    }))

  const ack = { _tag: "Ack", nonce: 1 } as const
  const padded = Frame.assemble(cluster, [Frame.encodeMessage(ack), new Uint8Array(40_000)])
  for (
    const [records, type, body, perTurn] of [
      ["frames", RecordType.Frame, Frame.encode(cluster, ack), [3]],
      ["bulk messages", RecordType.Message, Frame.encodeMessage(ack), [3]],
      ["large frames", RecordType.Frame, padded, [2, 1]]
    ] as const
  ) {
    it.effect(`handles three slow ${records} in ${perTurn.length} of its turns`, () =>
      Effect.gen(function*() {
        let nanos = 0n
        const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
        const { connect, machine, settle } = yield* Effect.provideService(setup(), Clock.Clock, clock)
        const turns: Array<number> = []
        let count = 0
        const endTurn = () => {
          turns.push(count)
          count = 0
        }
        Object.assign(machine(), {
          receive: () => {
            if (count++ === 0) machine().context.setTimer(0, endTurn)
            nanos += 5_000_000n
          }
        })
        const { write } = yield* connect()
        yield* Effect.replicateEffect(write(type, body), 3)
        yield* settle
        assert.deepStrictEqual<ReadonlyArray<number>>(turns, perTurn)
      }))
  }

  it.effect("handles the results of three requests in one turn, even if each step is slow", () =>
    Effect.gen(function*() {
      let nanos = 0n
      const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
      const { machine, askCallback, settle } = yield* Effect.provideService(
        setup({ maxRequestSize: 64 }),
        Clock.Clock,
        clock
      )
      const turns: Array<number> = []
      let count = 0
      const onResponse = () => {
        if (count++ === 0) machine().context.setTimer(0, () => turns.push(count))
        nanos += 5_000_000n
      }
      // these requests are too large, so all three fail at once
      const ping = { _tag: "Ping", nonce: 1, target: "x".repeat(100), table: 0 } as const
      yield* askCallback<void>(({ context }, complete) => {
        for (let i = 0; i < 3; i++) context.request(here, ping, onResponse)
        complete()
      })
      yield* settle
      assert.deepStrictEqual(turns, [3])
    }))

  /**
   * Lets the node send requests, whose responses of 100 kB arrive together and take 5 ms each. Returns the number of
   * turns in which the node handles them. With `withPing`, a ping arrives during the first of these turns.
   */
  const turnsForLargeResponses = Effect.fnUntraced(
    function*(requests: number, { withPing }: { readonly withPing: boolean }) {
      let nanos = 0n
      const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
      let deliver: (from: Address.Address, datagram: Uint8Array) => void = constVoid
      const tapped = (transport: Transport["Service"]): Transport["Service"] => ({
        ...transport,
        listen: (onDatagram, onRefused) => {
          deliver = onDatagram
          return transport.listen(onDatagram, onRefused)
        }
      })
      const { machine, remote, askCallback, settle } = yield* Effect.provideService(
        setup({}, [], tapped),
        Clock.Clock,
        clock
      )
      const ping = Frame.encode(cluster, { _tag: "Ping", nonce: 1, target: "a", table: 0 })
      const responses: Array<Effect.Effect<void>> = []
      yield* remote.accept((_, socket) =>
        Effect.gen(function*() {
          const { read, write } = yield* recordsOf(socket)
          yield* read
          yield* write(RecordType.Handshake, Frame.encode(cluster, { _tag: "Welcome", id: "b", address: peer }))
          yield* read
          responses.push(Effect.orDie(write(RecordType.Response, new Uint8Array(100_000))))
          return yield* Effect.never
        }).pipe(Effect.scoped, Effect.ignore)
      )
      let count = 0
      const countsAtEndOfTurn = new Set<number>()
      const onResponse = () => {
        machine().context.setTimer(0, () => countsAtEndOfTurn.add(count))
        if (withPing && count === 0) deliver(peer, ping)
        count++
        nanos += 5_000_000n
      }
      yield* askCallback<void>(({ context }, complete) => {
        const request = { _tag: "SyncRequest", id: "a", address: here, table: 0 } as const
        for (let i = 0; i < requests; i++) context.request(peer, request, onResponse)
        complete()
      })
      yield* settle
      yield* Effect.all(responses)
      yield* settle
      assert.strictEqual(count, requests)
      return countsAtEndOfTurn.size
    }
  )

  it.effect("sends its next request before it handles the next large response", () =>
    Effect.map(turnsForLargeResponses(6, { withPing: false }), (turns) => assert.strictEqual(turns, 6)))

  it.effect("does not let a probe wait one turn for each large response", () =>
    Effect.map(turnsForLargeResponses(6, { withPing: true }), (turns) => assert.strictEqual(turns, 2)))

  it.effect("does not keep so many large responses waiting that a new probe would miss the next turn", () =>
    Effect.map(turnsForLargeResponses(14, { withPing: false }), (turns) => assert.isAtMost(turns, 8)))

  it.effect("tells a protocol for how long it has been behind with its inputs", () =>
    Effect.gen(function*() {
      let nanos = 0n
      const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
      const { machine, askCallback, settle } = yield* Effect.provideService(
        setup({ maxRequestSize: 64 }),
        Clock.Clock,
        clock
      )
      const times: Array<number> = []
      const onResponse = () => {
        times.push(machine().context.timeBehind())
        nanos += 10_000_000n
      }
      // these requests are too large, so all of them fail at once
      const ping = { _tag: "Ping", nonce: 1, target: "x".repeat(100), table: 0 } as const
      yield* askCallback<void>(({ context }, complete) => {
        for (let i = 0; i < 100; i++) context.request(here, ping, onResponse)
        complete()
      })
      while (times.length < 100) yield* settle
      assert.strictEqual(times[0], 0)
      assert.isAbove(times.at(-1)!, 500)
      assert.strictEqual(machine().context.timeBehind(), 0)
    }))

  it.effect("answers three pings in one turn, even if each step is slow", () =>
    Effect.gen(function*() {
      let [nanos, sends] = [0n, 0]
      const clock = { ...yield* Clock.Clock, monotonicTimeNanosUnsafe: () => nanos }
      const counting = (transport: Transport["Service"]): Transport["Service"] => ({
        ...transport,
        send: (to, datagram) => {
          sends++
          return transport.send(to, datagram)
        }
      })
      const { machine, remote, settle } = yield* Effect.provideService(setup({}, [], counting), Clock.Clock, clock)
      Object.assign(machine(), { onStepEnd: () => nanos += 5_000_000n })
      for (const nonce of [1, 2, 3]) {
        yield* remote.send(here, Frame.encode(cluster, { _tag: "Ping", nonce, target: "a", table: 0 }))
      }
      yield* settle
      // the messages of one turn share a datagram
      assert.strictEqual(sends, 1)
    }))
})
