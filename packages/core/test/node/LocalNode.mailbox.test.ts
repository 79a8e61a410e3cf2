import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Frame from "../support/wire.ts"
import { cluster, here, setup } from "./probedNode.ts"

describe("LocalNode: a full mailbox", () => {
  it.effect("drops and counts datagrams when its mailbox is full", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ mailboxCapacity: 16 })
      const frame = Frame.encode(cluster, { _tag: "Ack", nonce: 1 })
      for (let i = 0; i < 40; i++) yield* fixture.remote.send(here, frame)
      yield* fixture.settle
      assert.strictEqual(fixture.count("gossip_drops_total", "MailboxFull"), 24)
      assert.strictEqual(fixture.events.filter((event) => event === "got Ack").length, 16)
    }))

  it.effect("runs the commands that wait for space in order, except those whose callers were interrupted", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ mailboxCapacity: 1 })
      const ran: Array<number> = []
      const command = (number: number) => fixture.askCallback<number>((_, complete) => complete(ran.push(number)))
      const callers = yield* Effect.forEach(
        [0, 1, 2, 3],
        (number) => Effect.forkChild(command(number), { startImmediately: true })
      )
      yield* Fiber.interrupt(callers[2]!)
      yield* Fiber.join(callers[3]!)
      assert.deepStrictEqual(ran, [0, 1, 3])
    }))

  it.effect("if a node drops an update because its mailbox is full, it accepts a later copy of the update", () =>
    Effect.gen(function*() {
      const fixture = yield* setup({ mailboxCapacity: 16 }, ["Ack"])
      for (let nonce = 100; nonce < 140; nonce++) {
        yield* fixture.remote.send(here, Frame.encode(cluster, { _tag: "Ack", nonce }))
      }
      yield* fixture.settle
      assert.strictEqual(fixture.count("gossip_drops_total", "MailboxFull"), 24)
      for (let nonce = 100; nonce < 140; nonce++) yield* fixture.send({ _tag: "Ack", nonce })
      // each of the 40 updates is handled exactly once
      assert.sameMembers(fixture.machine().inputs, Array.from({ length: 40 }, (_, i) => `ack ${100 + i}`))
      assert.strictEqual(fixture.count("gossip_duplicates_total"), 16)
    }))
})
