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

/** Sends requests from n0 to n1 in one step, and returns the tags of their failures. */
const failuresOf = ({ count = 1, isCutOff = false, isServed = true, text = "hello" }) => {
  const tags: Array<Protocol.RequestFailure["_tag"]> = []
  Simulation.runSync({ nodes: 2 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      if (isServed) yield* sim.on("n1", attach)
      const { ask } = yield* sim.on("n0", attach)
      if (isCutOff) yield* sim.partition(["n1"])
      yield* ask((machine) => {
        for (let i = 0; i < count; i++) machine.request(text, (_, failure) => failure && tags.push(failure._tag))
      })
      yield* sim.advance("1 minute")
    }))
  return tags
}

describe("a request", () => {
  it("can have a tagged error as its response, although that is also an effect", () => {
    assert.deepStrictEqual(failuresOf({ text: "busy" }), [])
  })

  it("fails with NotServed if the peer lacks the protocol", () => {
    assert.deepStrictEqual(failuresOf({ isServed: false }), ["NotServed"])
  })

  it("fails with Refused if `respond` returns nothing", () => {
    assert.deepStrictEqual(failuresOf({ text: "refuse" }), ["Refused"])
  })

  it("fails with TooLarge if it exceeds 4 MiB", () => {
    assert.deepStrictEqual(failuresOf({ text: "x".repeat(4 * 1024 * 1024) }), ["TooLarge"])
  })

  it("fails with Overloaded if 128 others are open", () => {
    assert.deepStrictEqual(failuresOf({ count: 129 }), ["Overloaded"])
  })

  it("fails with Unanswered if the peer is cut off", () => {
    assert.deepStrictEqual(failuresOf({ isCutOff: true }), ["Unanswered"])
  })

  it("is a defect that names its tag if it breaks its schema", () => {
    assert.throws(() => failuresOf({ text: "" }), /the message echo\/Text does not match its schema/)
  })
})
