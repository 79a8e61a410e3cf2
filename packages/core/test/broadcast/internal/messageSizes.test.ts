import { assert, describe, it } from "@effect/vitest"
import type { Message as BroadcastMessage, Rumor } from "../../../src/broadcast/internal/messages.ts"
import {
  maxRumorSize,
  pulledRumorOverhead,
  pullResponseSize,
  sizeOf,
  utf8Size
} from "../../../src/broadcast/internal/messageSizes.ts"
import * as Arbitraries from "../../support/arbitraries.ts"
import { scaled } from "../../support/scale.ts"
import { encodeMessage, type Message } from "../../support/wire.ts"

const size = (message: Message) => encodeMessage(message).length

describe("message sizes", () => {
  it.prop(
    "the calculated size of a message equals its encoded length",
    { message: Arbitraries.broadcastMessage },
    ({ message }) => {
      if (message._tag !== "PullResponse") assert.strictEqual(sizeOf(message as BroadcastMessage), size(message))
      else {
        const around = { ...message, rumors: [] }
        assert.isAtLeast(sizeOf(around), size(around))
        assert.isAtMost(sizeOf(around), size(around) + 4)
        assert.isAtMost(size(around), pullResponseSize)
      }
    },
    { arbitrary: { runs: 1000 } }
  )

  it.prop(
    "a message with a rumor never exceeds the calculated size",
    { message: Arbitraries.rumor },
    ({ message }) => {
      const { _tag: _, ...rest } = message
      const rumor = { ...rest, hops: 0 }
      const full = {
        ...message,
        age: 2 ** 32 - 1,
        hops: 2 ** 32 - 1,
        counter: 2 ** 32 - 1,
        requested: true,
        repair: true
      }
      assert.isAtMost(size(full), maxRumorSize(rumor))
      assert.isAtMost(maxRumorSize(rumor), size(full) + 4)
    },
    { arbitrary: { runs: scaled(200, 500) } }
  )

  it.prop(
    "a message with several rumors never exceeds the sum of the calculated sizes",
    { one: Arbitraries.rumor, other: Arbitraries.rumor },
    ({ one, other }) => {
      const rumors: Array<Rumor> = [one, other, one]
      const limit = rumors.reduce(
        (sum, rumor) => sum + maxRumorSize(rumor) + pulledRumorOverhead,
        pullResponseSize
      )
      assert.isAtMost(size({ _tag: "PullResponse", rumors, more: true }), limit)
    },
    { arbitrary: { runs: scaled(200, 500) } }
  )

  it("measures strings in UTF-8 bytes", () => {
    for (const text of ["", "a", "é", "漢", "🦊", "aé漢🦊"]) {
      assert.strictEqual(utf8Size(text), new TextEncoder().encode(text).length, text)
    }
  })
})
