import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { constVoid } from "effect/Function"
import { LocalNode } from "../../../../src/node/LocalNode.ts"
import * as Protocol from "../../../../src/node/Protocol.ts"

const Text = Schema.TaggedStruct("echo/Text", { text: Schema.NonEmptyString })
class Busy extends Schema.TaggedError<Busy>()("echo/Busy", {}) {}

const echo = Protocol.make({
  name: "echo",
  messages: Schema.Union([Text, Busy]),
  make: (context) => ({
    start: constVoid,
    receive: constVoid,
    respond: (_sender, message) => {
      if (message._tag !== "echo/Text" || message.text === "refuse") return undefined
      return message.text === "busy" ? new Busy() : message
    },
    request: (text: string, onResponse: Protocol.OnResponse<typeof Text.Type | Busy>) =>
      context.request(context.members.at(0).address, { _tag: "echo/Text", text }, onResponse)
  })
})

const attach = LocalNode.use((node) => node.attach(echo))

/** Sends requests from n0 to n1 in one step, and returns the tags of their failures or responses. */
const outcomesOf = ({ count = 1, isCutOff = false, isServed = true, text = "hello" }) => {
  const tags: Array<string> = []
  Simulation.runSync({ nodes: 2 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      if (isServed) yield* sim.on("n1", attach)
      const { ask } = yield* sim.on("n0", attach)
      if (isCutOff) yield* sim.partition(["n1"])
      yield* ask((machine) => {
        for (let i = 0; i < count; i++) {
          machine.request(text, (response, failure) => tags.push((failure ?? response)!._tag))
        }
      })
      yield* sim.advance("1 minute")
    }))
  return tags
}

describe("a request", () => {
  it("can have a tagged error as its response, although that is also an effect", () => {
    assert.deepStrictEqual(outcomesOf({ text: "busy" }), ["echo/Busy"])
  })

  it("fails with NotServed if the peer lacks the protocol", () => {
    assert.deepStrictEqual(outcomesOf({ isServed: false }), ["NotServed"])
  })

  it("fails with Refused if `respond` returns nothing", () => {
    assert.deepStrictEqual(outcomesOf({ text: "refuse" }), ["Refused"])
  })

  it("fails with TooLarge if it exceeds 4 MiB", () => {
    assert.deepStrictEqual(outcomesOf({ text: "x".repeat(4 * 1024 * 1024) }), ["TooLarge"])
  })

  it("fails with Overloaded if 128 others are open", () => {
    assert.deepStrictEqual(outcomesOf({ count: 129 }), ["Overloaded", ...Array(128).fill("echo/Text")])
  })

  it("fails with Unanswered if the peer is cut off", () => {
    assert.deepStrictEqual(outcomesOf({ isCutOff: true }), ["Unanswered"])
  })

  it("is a defect that names its tag if it breaks its schema", () => {
    assert.throws(() => outcomesOf({ text: "" }), /the message echo\/Text does not match its schema/)
  })
})
