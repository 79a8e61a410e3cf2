/** Plants a defect at each stage of a batch's path. Every subscriber must get all messages, or else a gap. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Schema, Stream } from "effect"
import { RumorHandoff } from "../../../src/broadcast/internal/handoff.ts"
import { BroadcastMachine } from "../../../src/broadcast/internal/machine.ts"
import { RumorSender } from "../../../src/broadcast/internal/rumorSender.ts"
import { RumorStore } from "../../../src/broadcast/internal/rumorStore.ts"
import { SeenRumors } from "../../../src/broadcast/internal/seenRumors.ts"
import { Log, Logs } from "../../../src/topic/internal/log.ts"
import { Outages } from "../../../src/topic/internal/outages/outages.ts"
import { Progress } from "../../../src/topic/internal/progress.ts"
import { Publisher } from "../../../src/topic/internal/publisher.ts"
import { Receiver } from "../../../src/topic/internal/receiver.ts"
import { Sequence } from "../../../src/topic/internal/sequence.ts"
import { Channels } from "../../../src/topic/internal/streams/channels.ts"
import { Inbox } from "../../../src/topic/internal/streams/inbox.ts"
import * as Topic from "../../../src/topic/Topic.ts"
import * as Plant from "../../planted/plant.ts"
import { agree, Feed, listen, publish, type Sim } from "./helpers.ts"

interface Class {
  readonly name: string
  readonly prototype: object
}

/** Makes some calls of a method throw. The first call has the number 1. */
const defectIn = (owner: Class, method: string, isFailing: (call: number) => boolean) => {
  let calls = 0
  const prototype = owner.prototype as Record<string, (...input: Array<unknown>) => unknown>
  return Plant.method(prototype, method, (sound) =>
    function(this: unknown, ...input) {
      calls++
      if (isFailing(calls)) throw new Error("planted")
      return sound.apply(this, input)
    })
}

/** Makes a method throw once, after it has done its work. `isFailing` gets the result of each call. */
const defectAfter = (owner: Class, method: string, isFailing: (result: unknown) => boolean = () => true) => {
  let hasFailed = false
  const prototype = owner.prototype as Record<string, (...input: Array<unknown>) => unknown>
  return Plant.method(prototype, method, (sound) =>
    function(this: unknown, ...input) {
      const result = sound.apply(this, input)
      if (hasFailed || !isFailing(result)) return result
      hasFailed = true
      throw new Error("planted")
    })
}

const assertMessagesOrGap = ({ gaps, messages }: { gaps: number; messages: number }, accepted: number) =>
  assert.isTrue(messages >= accepted || gaps > 0, `${messages} of ${accepted} messages, and no gap`)

const stages: ReadonlyArray<readonly [Class, string]> = [
  [Publisher, "maxBatchSize"],
  [BroadcastMachine, "createBatch"],
  [Logs, "append"],
  [BroadcastMachine, "spread"],
  [RumorStore, "add"],
  [SeenRumors, "add"],
  [Receiver, "onBatch"],
  [Sequence, "add"],
  [Sequence, "release"],
  [Channels, "deliver"],
  [RumorSender, "mail"],
  [Progress, "onPublished"]
]

/** Publishes a burst of five messages, which travel in two batches. The publisher then stops. */
const run = () =>
  Simulation.runSync({ nodes: 2, allowDefects: true, layer: Feed.layer }, (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      const subscribers = [yield* listen(sim, "n0"), yield* listen(sim, "n1")]
      let accepted = 0
      const publish = Feed.use((feed) => Effect.map(feed.publish({ sentAt: 0, padding: "" }), () => accepted++))
      yield* sim.on("n0", Effect.forkScoped(Effect.ignore(Effect.replicateEffect(publish, 5))))
      yield* sim.advance("3 seconds")
      yield* sim.stop("n0")
      yield* sim.advance("10 seconds")
      return { accepted, subscribers }
    }))

describe.each(stages.map(([owner, method]) => ({ owner, method, name: `${owner.name}.${method}` })))(
  "a defect in $name",
  ({ method, owner }) => {
    it.each([[1], [2], [3], [4], [2, 3]])("causes no silent loss and no repetition, in call %i", (...failingCalls) => {
      const { accepted, subscribers } = Plant.during(
        defectIn(owner, method, (call) => failingCalls.includes(call)),
        run
      )
      for (const { gaps, messages } of subscribers) {
        assertMessagesOrGap({ gaps, messages }, accepted)
        // a call that fails with `ProtocolDefect` may still have published its message
        assert.isAtMost(messages, Math.min(5, accepted + 1))
      }
    })
  }
)

it("`publish` does not succeed while a lasting defect keeps a batch open, nor after the node has stopped", () => {
  const run = () =>
    Simulation.runSync({ nodes: 1, allowDefects: true, layer: Feed.layer }, (sim) =>
      Effect.gen(function*() {
        const feed = yield* sim.on("n0", Feed)
        const publish = Effect.match(feed.publish({ sentAt: 0, padding: "" }), {
          onSuccess: () => "success",
          onFailure: ({ reason }) => reason._tag
        })
        const first = yield* sim.on("n0", publish)
        const duringDefect = yield* Effect.forkScoped(publish)
        yield* sim.advance("2 seconds")
        yield* sim.stop("n0")
        return [first, yield* Fiber.join(duringDefect), yield* publish]
      }))
  assert.deepStrictEqual(Plant.during(defectIn(Logs, "append", () => true), run), [
    "ProtocolDefect",
    "ProtocolDefect",
    "Stopped"
  ])
})

it("a defect while the full log evicts a batch does not publish the next batch twice", () => {
  const run = () =>
    Simulation.runSync(
      { nodes: 2, allowDefects: true, layer: Feed.layer, gossip: { broadcast: { maxRumors: 16 } } },
      (sim) =>
        Effect.gen(function*() {
          yield* agree(sim)
          const heard = yield* listen(sim, "n1")
          for (let index = 0; index < 20; index++) {
            yield* Effect.ignore(publish(sim, "n0"))
            yield* sim.advance("1 second")
          }
          return heard
        })
    )
  assert.deepInclude(Plant.during(defectIn(Log, "evictOldest", (call) => call === 1), run), { messages: 20, gaps: 1 })
})

describe("on a topic without order", () => {
  class Unordered extends Topic.Service<Unordered>()("Unordered", { payload: Schema.String, ordered: false }) {}

  /** Publishes one message, and returns what the subscriber of each node gets. */
  const run = () =>
    Simulation.runSync({ nodes: 2, allowDefects: true, layer: Unordered.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        const received = { n0: [] as Array<string>, n1: [] as Array<string> }
        for (const [name, payloads] of Object.entries(received)) {
          const onGap = () => Effect.sync(() => payloads.push("gap"))
          const messages = yield* sim.on(name, Unordered.use((topic) => topic.subscribe({ onGap })))
          yield* Effect.forkScoped(
            Stream.runForEach(messages, ({ payload }) => Effect.sync(() => payloads.push(payload)))
          )
        }
        yield* sim.on("n0", Unordered.use((topic) => Effect.ignore(topic.publish("hello"))))
        yield* sim.advance("10 seconds")
        return received
      }))

  const assertOnceOrGap = (received: ReturnType<typeof run>) => {
    for (const elements of Object.values(received)) {
      assert.isNotEmpty(elements)
      assert.isAtMost(elements.filter((element) => element === "hello").length, 1)
    }
  }

  it.each([
    ["before the publisher spreads a batch", BroadcastMachine, "spread", 1],
    ["before the publisher stores a batch", RumorStore, "add", 1],
    ["before a member stores a batch", RumorStore, "add", 2],
    ["after a member has stored a batch", Receiver, "onBatch", 2],
    ["while a member records the number of a batch", Sequence, "learn", 2]
  ])("a defect %s does not deliver the batch twice", (_, owner, method, failingCall) => {
    const received = Plant.during(defectIn(owner, method, (call) => call === failingCall), run)
    assertOnceOrGap(received)
  })

  it("a defect right after a batch has entered the log does not publish its messages twice", () => {
    assertOnceOrGap(Plant.during(defectAfter(Logs, "append"), run))
  })
})

/** Runs some steps with the nodes n0 and n1, and returns what the only subscriber, at n1, has got. */
const heardByMember = <E>(steps: (sim: Sim) => ReadonlyArray<Effect.Effect<unknown, E>>) =>
  Simulation.runSync({ nodes: 2, allowDefects: true, layer: Feed.layer }, (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      const heard = yield* listen(sim, "n1")
      yield* Effect.all(steps(sim))
      return heard
    }))

it("a member reports the batch that has met a defect, even if the publisher crashes before the restart", () => {
  const run = () =>
    heardByMember((sim) => [publish(sim, "n0"), sim.advance("100 millis"), sim.crash("n0"), sim.advance("5 seconds")])
  // the first call stores the batch at the publisher
  assertMessagesOrGap(Plant.during(defectIn(RumorStore, "add", (call) => call === 2), run), 1)
})

it("a publisher that stops reports a dropped batch, although its loss marker meets a defect too", () => {
  const run = () =>
    heardByMember((sim) => [Effect.ignore(publish(sim, "n0")), sim.stop("n0"), sim.advance("5 seconds")])
  const defects = Plant.all(
    defectIn(BroadcastMachine, "createBatch", (call) => call === 1),
    defectAfter(Log, "append")
  )
  assertMessagesOrGap(Plant.during(defects, run), 1)
})

describe("a subscriber gets a gap", () => {
  const run = () => heardByMember((sim) => [publish(sim, "n0"), sim.advance("5 seconds")])

  it("if its buffer throws for a batch, and again for the gap that should replace the batch", () => {
    const heard = Plant.during(defectIn(Inbox, "add", (call) => call <= 2), run)
    assert.deepInclude(heard, { messages: 0, gaps: 1 })
  })

  it("if each restart of the protocol fails", () => {
    let hasFailed = false
    const defects = Plant.all(
      // the second call stores the batch at n1
      defectIn(RumorStore, "add", (call) => {
        hasFailed ||= call === 2
        return call === 2
      }),
      defectIn(BroadcastMachine, "updateTopics", () => hasFailed)
    )
    const { gaps, messages } = Plant.during(defects, run)
    assert.strictEqual(messages, 0)
    assert.isAbove(gaps, 0)
  })

  it.each([
    ["the check for outages", () => defectAfter(Outages, "check", (startedBy) => startedBy !== undefined)],
    ["the report of the gap", () => defectIn(Channels, "reportGap", (call) => call === 1)]
  ])("for a long split, although a defect interrupts %s", (_, makeDefect) => {
    const run = () =>
      Simulation.runSync(
        { nodes: 4, allowDefects: true, layer: Feed.layer, gossip: { broadcast: { retention: "10 seconds" } } },
        (sim) =>
          Effect.gen(function*() {
            yield* agree(sim)
            const subscribers = yield* Effect.forEach(sim.nodes, ({ name }) => listen(sim, name))
            yield* sim.partition(["n0", "n1"])
            yield* sim.advance("30 seconds")
            return subscribers.map(({ gaps }) => gaps)
          })
      )
    assert.deepStrictEqual(Plant.during(makeDefect(), run), [1, 1, 1, 1])
  })
})

describe("a member that is cut off while the publisher ends", () => {
  /** n0 publishes three messages and ends, so that only n1 keeps them. n2 returns within the retention. */
  const run = (end: "stop" | "crash" = "stop") =>
    Simulation.runSync({ nodes: 3, allowDefects: true, layer: Feed.layer }, (sim) =>
      Effect.gen(function*() {
        yield* agree(sim)
        const heard = yield* listen(sim, "n2")
        yield* sim.partition(["n2"])
        let accepted = 0
        for (let index = 0; index < 3; index++) {
          if (yield* Effect.isSuccess(publish(sim, "n0"))) accepted++
          yield* sim.advance("1 second")
        }
        yield* sim[end]("n0")
        yield* sim.advance("15 seconds")
        yield* sim.heal
        yield* sim.advance("90 seconds")
        return { accepted, heard }
      }))

  const laterStages: ReadonlyArray<readonly [Class, string]> = [
    [RumorHandoff, "begin"],
    [RumorHandoff, "request"],
    [RumorHandoff, "respond"],
    [RumorSender, "message"]
  ]
  const allStages = [...stages, ...laterStages]

  describe.each(allStages.map(([owner, method]) => ({ owner, method, name: `${owner.name}.${method}` })))(
    "after two defects in $name",
    ({ method, owner }) => {
      it.each([1, 2, 3, 4, 5, 6])("gets the messages or a gap, if the first defect is in call %i", (first) => {
        const twoDefects = defectIn(owner, method, (call) => call === first || call === first + 1)
        const { accepted, heard } = Plant.during(twoDefects, run)
        assertMessagesOrGap(heard, accepted)
      })
    }
  )

  it.each(["stop", "crash"] as const)("gets a message whose storing at n1 has met a defect, after a %s", (end) => {
    let calls = 0
    // the sixth call records the id of the third message at n1
    const { heard } = Plant.during(defectAfter(SeenRumors, "add", () => ++calls === 6), () => run(end))
    assert.deepInclude(heard, { messages: 3, gaps: 0 })
  })

  it.each([
    ["inherit", RumorStore],
    ["restore", RumorStore],
    ["updateTopics", BroadcastMachine],
    ["resume", Receiver]
  ])(
    "gets the messages although n1 has a defect, and a second one in `%s` while the protocol restarts",
    (method, owner) => {
      let hasFailed = false
      let hasFailedAgain = false
      const defects = Plant.all(
        // the sixth call handles the third message at n1
        defectIn(Receiver, "onBatch", (call) => {
          hasFailed ||= call === 6
          return call === 6
        }),
        defectIn(owner, method, () => {
          const isFailing = hasFailed && !hasFailedAgain
          hasFailedAgain ||= isFailing
          return isFailing
        })
      )
      const { heard } = Plant.during(defects, run)
      assert.isTrue(hasFailedAgain)
      assert.deepInclude(heard, { messages: 3, gaps: 0 })
    }
  )
})

it("a node that stops passes on the messages of a killed publisher, although a defect has hidden that death", () => {
  const run = () =>
    Simulation.runSync(
      { nodes: 3, allowDefects: true, layer: Feed.layer, gossip: { seeds: ["n0", "n1", "n2"] } },
      (sim) =>
        Effect.gen(function*() {
          yield* agree(sim)
          const heard = yield* listen(sim, "n2")
          yield* sim.partition(["n2"])
          yield* publish(sim, "n0")
          yield* sim.advance("3 seconds")
          yield* sim.kill("n0")
          yield* sim.advance("12 seconds")
          yield* sim.join("new")
          yield* sim.advance("2 seconds")
          yield* sim.stop("n1")
          yield* sim.heal
          yield* sim.advance("30 seconds")
          return heard
        })
    )
  assert.deepInclude(Plant.during(defectIn(RumorHandoff, "adopt", () => true), run), { messages: 1 })
})

describe("a message that throws each time becomes a gap of the kind `Lost`, and the next message arrives", () => {
  class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

  const checkPoison = (bytes: Uint8Array) => {
    if (Buffer.from(bytes).includes("poison")) throw new Error("planted")
  }

  const run = () =>
    Simulation.runSync({ nodes: 2, allowDefects: true, layer: News.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        const heard = new Set<string>()
        yield* sim.on(
          "n1",
          News.use((news) => news.channel("room").listen({
            onMessage: ({ payload }) => Effect.sync(() => heard.add(payload)),
            onGap: ({ kind }) => Effect.sync(() => heard.add(kind))
          }))
        )
        for (const text of ["poison", "next"]) {
          yield* sim.on("n0", News.use((news) => Effect.ignore(news.channel("room").publish(text))))
          yield* sim.advance("2 seconds")
        }
        return [...heard]
      }))

  it("if no node can store it", () => {
    const bug = Plant.method(RumorStore.prototype, "add", (sound) =>
      function(this: RumorStore, held, ...rest) {
        checkPoison(held.rumor.payload)
        return sound.call(this, held, ...rest)
      })
    assert.deepStrictEqual(Plant.during(bug, run), ["Lost", "next"])
  })

  it("if only a member cannot deliver it", () => {
    const bug = Plant.method(Receiver.prototype, "onBatch", (sound) =>
      function(this: Receiver, rumor) {
        if (rumor.hops > 0) checkPoison(rumor.payload)
        return sound.call(this, rumor)
      })
    assert.deepStrictEqual(Plant.during(bug, run), ["Lost", "next"])
  })
})
