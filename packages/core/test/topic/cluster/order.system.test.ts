import { Fault, Latency, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Array, Effect, Layer, Schema, Stream } from "effect"
import * as DirectMail from "../../../src/broadcast/DirectMail.ts"
import { Strategy } from "../../../src/broadcast/Strategy.ts"
import * as GossipMetrics from "../../../src/internal/reporting/metrics.ts"
import * as Topic from "../../../src/topic/Topic.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.Int }) {}
class Loose extends Topic.Service<Loose>()("Loose", { payload: Schema.Int, ordered: false }) {}

class Other extends Topic.Service<Other>()("Other", { payload: Schema.Int }) {}

/** A strategy with a defect. */
const breaking: Strategy = {
  kind: 200,
  name: "breaking",
  roundInterval: 1000,
  make: () => ({
    onRumor: () => assert.fail("planted"),
    onDuplicate: () => {},
    receive: () => {},
    onRound: () => false,
    forget: () => {}
  })
}

type Sim = Simulation.Simulation<News | Loose>

const options = { nodes: 3, layer: Layer.merge(News.layer, Loose.layer) }
const shortRetention = { ...options, gossip: { broadcast: { retention: "10 seconds" } } } as const
const noRepair = {
  ...options,
  parts: DirectMail.layer(),
  gossip: { broadcast: { antiEntropy: { mode: "off" } } }
} as const
/** Only a request to the publisher repairs a loss soon. */
const onlyRequests = { ...noRepair, gossip: { broadcast: { antiEntropy: { interval: "50 seconds" } } } } as const

const news = (channel = "") => News.useSync((topic) => topic.channel(channel))
const loose = Loose.useSync((topic): Topic.Channel<number> => topic)

/** Returns the list of the messages and gaps that a node gets from now on. */
const follow = (sim: Sim, name: string, channel: Effect.Effect<Topic.Channel<number>, never, News | Loose> = news()) =>
  sim.on(
    name,
    Effect.gen(function*() {
      const log: Array<number | "gap"> = []
      const messages = yield* (yield* channel).subscribe({ onGap: () => Effect.sync(() => log.push("gap")) })
      yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) => Effect.sync(() => log.push(payload))))
      return log
    })
  )

const publish = (
  sim: Sim,
  name: string,
  numbers: ReadonlyArray<number>,
  channel: Effect.Effect<Topic.Channel<number>, never, News | Loose> = news()
) => sim.on(name, Effect.flatMap(channel, ({ publish }) => Effect.forEach(numbers, publish, { discard: true })))

const start = (sim: Sim) => sim.until(sim.isAgreed, { atMost: "5 seconds" })

/** Lets n0 publish a message that reaches no other node. */
const lose = Effect.fnUntraced(function*(sim: Sim, number: number, channel?: Parameters<typeof publish>[3]) {
  const cut = yield* sim.partition(["n0"])
  yield* publish(sim, "n0", [number], channel)
  yield* sim.advance(10)
  yield* cut.heal
})

describe("order", () => {
  const jitter = { ...options, link: { latency: Latency.uniform(1, 3) } }

  it.simulation("a subscriber gets the messages of one publisher in order", jitter, (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const logs = [yield* follow(sim, "n0"), yield* follow(sim, "n1")]
      yield* publish(sim, "n0", Array.range(1, 500))
      yield* sim.advance("1 second")
      for (const log of logs) assert.deepStrictEqual(log, Array.range(1, 500))
    }))

  it.simulation(
    "concurrent fibers keep their own order, and all nodes see the same one",
    jitter,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const [own, other] = [yield* follow(sim, "n0"), yield* follow(sim, "n1")]
        const lists = [Array.range(1, 200), Array.range(201, 400)]
        yield* sim.on(
          "n0",
          News.use(({ publish }) => Effect.forEach(lists, Effect.forEach(publish), { concurrency: 2 }))
        )
        yield* sim.advance("1 second")
        assert.deepStrictEqual(other, own)
        for (const list of lists) assert.deepStrictEqual(own.filter((entry) => list.includes(entry as number)), list)
      })
  )

  it.simulation("a node fetches a missing message from its publisher", onlyRequests, (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const log = yield* follow(sim, "n1")
      yield* lose(sim, 1)
      yield* publish(sim, "n0", [2])
      yield* sim.advance(600)
      assert.deepStrictEqual(log, [1, 2])
    }))

  it.simulation(
    "a missing message delays only its own publisher, and becomes a gap after 5 s",
    noRepair,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* lose(sim, 1)
        yield* publish(sim, "n0", [2])
        yield* publish(sim, "n2", [100])
        yield* sim.advance(4900)
        assert.deepStrictEqual(log, [100])
        yield* sim.advance(200)
        assert.deepStrictEqual(log, [100, "gap", 2])
      })
  )

  it.simulation("a node reports a gap at once if it holds too many messages back", {
    ...noRepair,
    // with a small store, the publisher would ask for acknowledgements, and so repair the loss
    gossip: ({ name }) => ({ broadcast: { ...name === "n1" && { maxRumors: 64 }, antiEntropy: { mode: "off" } } })
  }, (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const log = yield* follow(sim, "n1")
      yield* lose(sim, 0)
      for (const number of Array.range(1, 65)) {
        yield* publish(sim, "n0", [number])
        yield* sim.advance(30)
      }
      yield* sim.advance(100)
      assert.deepStrictEqual(log, ["gap", ...Array.range(1, 65)])
    }))

  it.simulation(
    "a topic without order delivers at once, and still reports the gap",
    noRepair,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1", loose)
        yield* lose(sim, 1, loose)
        yield* publish(sim, "n0", [2], loose)
        yield* sim.advance("6 seconds")
        assert.deepStrictEqual(log, [2, "gap"])
      })
  )

  it.simulation(
    "a topic without order delivers each message once, although datagrams are repeated",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1", loose)
        yield* sim.inject(Fault.link(sim.running(), { loss: 0.2, duplication: 0.5, latency: Latency.uniform(1, 50) }))
        const numbers = Array.range(1, 30)
        for (const number of numbers) {
          yield* publish(sim, "n0", [number], loose)
          yield* sim.advance(10)
        }
        yield* sim.advance("20 seconds")
        assert.sameMembers(log.filter((entry) => entry !== "gap"), numbers)
      })
  )

  it.simulation(
    "a publisher that restarts with the same name starts a new sequence",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n0")
        yield* publish(sim, "n1", [1, 2])
        yield* sim.advance(100)
        yield* sim.crash("n1")
        yield* sim.start("n1")
        yield* start(sim)
        yield* publish(sim, "n1", [3])
        yield* sim.advance(100)
        assert.deepStrictEqual(log, [1, 2, 3])
      })
  )

  it.simulation(
    "a new node keeps the order of an ended publisher after its clock has jumped forward",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        yield* publish(sim, "n0", [1, 2, 3])
        yield* sim.advance("5 seconds")
        yield* sim.join("new")
        const log = yield* follow(sim, "new")
        yield* start(sim)
        yield* publish(sim, "n0", [4, 5])
        yield* sim.advance("2 seconds")
        yield* sim.stop("n0")
        yield* sim.inject(Fault.clockJump("new", "10 minutes"))
        yield* publish(sim, "n1", [6])
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(log.filter((entry) => entry !== "gap"), [4, 5, 6])
      })
  )

  it.simulation(
    "a new node does not take a restarted publisher for ended after its clock has jumped forward",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        yield* publish(sim, "n0", [1])
        yield* sim.advance("1 second")
        yield* sim.stop("n0")
        yield* sim.start("n0")
        yield* sim.advance("5 seconds")
        yield* sim.join("new")
        const log = yield* follow(sim, "new")
        yield* start(sim)
        yield* publish(sim, "n0", [2])
        yield* sim.advance("2 seconds")
        // The node now fetches the message 1 of the former process, which seems newer than the message 2.
        yield* sim.inject(Fault.clockJump("new", "10 minutes"))
        yield* sim.advance("6 minutes")
        const before = log.length
        yield* publish(sim, "n1", [3])
        yield* sim.advance("1 second")
        yield* publish(sim, "n0", [4])
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(log.slice(before), [3, 4])
      })
  )
})

describe("a subscriber of a channel loses nothing", () => {
  const during = (fault: Fault.Fault) => (sim: Sim) => Effect.andThen(sim.inject(fault), sim.advance("1 second"))
  for (
    const [title, before] of [
      ["right after `subscribe` has returned", () => Effect.void],
      ["while one link is missing for 15 s", during(Fault.missingLink("n0", "n1", { for: "15 seconds" }))],
      ["while its process is frozen for 8 s", during(Fault.pause("n1", { for: "8 seconds" }))],
      ["during a partition of 15 s", during(Fault.partition(["n1"], { for: "15 seconds" }))]
    ] as const
  ) {
    it.simulation(title, options, (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1", news("vase"))
        yield* before(sim)
        yield* publish(sim, "n0", [1], news("vase"))
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(log, [1])
      }))
  }

  for (const [whose, name] of [["its node", "n1"], ["the publisher", "n0"]] as const) {
    it.simulation(`of a burst, if a firewall blocks TCP at ${whose}`, options, (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* sim.inject(Fault.blockTcp([name]))
        yield* publish(sim, "n0", Array.range(1, 2000))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(log, Array.range(1, 2000))
      }))
  }

  it.simulation("if a partition of 40 s begins while a message is missing", options, (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const log = yield* follow(sim, "n1")
      yield* lose(sim, 1)
      yield* publish(sim, "n0", [2])
      yield* sim.advance(5)
      yield* sim.partition(["n0"])
      yield* publish(sim, "n0", [3])
      yield* sim.advance("40 seconds")
      assert.deepStrictEqual(log, ["gap"])
      yield* sim.heal
      yield* sim.advance("30 seconds")
      assert.deepStrictEqual(log, ["gap", 1, 2, 3])
    }))

  it.simulation(
    "if the protocol restarts after a defect while a message is missing",
    { ...onlyRequests, allowDefects: true },
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* lose(sim, 1)
        yield* publish(sim, "n0", [2])
        yield* sim.advance(20)
        const broken = Layer.provide(Other.layer, Layer.succeed(Strategy, breaking))
        yield* sim.on("n1", Effect.forkScoped(Effect.provide(Other.use(({ publish }) => publish(0)), broken)))
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual([sim.count("n1", GossipMetrics.protocolRestarts), log], [1, ["gap", 1, 2]])
      })
  )

  it.simulation("if its node joins a busy publisher", options, (sim) =>
    Effect.gen(function*() {
      let last = 0
      const next = News.use(({ publish }) => publish(++last))
      yield* start(sim)
      yield* sim.on("n0", Effect.forkScoped(Effect.replicateEffect(Effect.delay(next, 2), 1000)))
      yield* sim.advance("1 second")
      yield* sim.join("new")
      const [log, first] = [yield* follow(sim, "new"), last + 1]
      yield* sim.advance("1500 millis")
      assert.isAtMost(log[0] as number, first)
      assert.deepStrictEqual(log, Array.range(log[0] as number, 1000))
    }))

  it.simulation(
    "if its process freezes for 8 s while a message is missing",
    onlyRequests,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* lose(sim, 1)
        yield* publish(sim, "n0", [2])
        yield* sim.advance(20)
        yield* sim.inject(Fault.pause("n1", { for: "8 seconds" }))
        yield* sim.advance("12 seconds")
        assert.deepStrictEqual(log, [1, 2])
      })
  )
})

describe("gaps", () => {
  it.simulation(
    "a message that the publisher offers, but no connection carries, is a gap",
    options,
    (sim) =>
      Effect.gen(function*() {
        // with this name, a message does not fit into a datagram
        const channel = news("x".repeat(2000))
        yield* start(sim)
        const log = yield* follow(sim, "n1", channel)
        const firewall = yield* sim.inject(Fault.blockTcp(["n1"]))
        yield* publish(sim, "n0", [1], channel)
        yield* publish(sim, "n0", [2])
        yield* sim.advance("7 seconds")
        assert.deepStrictEqual(log, ["gap"])
        yield* firewall.end
        yield* sim.advance("15 seconds")
        assert.deepStrictEqual(log, ["gap", 1])
      })
  )

  it.simulation(
    "after a long absence, each channel learns that it has missed the last message",
    shortRetention,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const logs = [yield* follow(sim, "n1", news("vase")), yield* follow(sim, "n1", news("lamp"))]
        const present = yield* follow(sim, "n2", news("vase"))
        yield* sim.partition(["n1"])
        yield* publish(sim, "n0", [1], news("vase"))
        yield* sim.advance("30 seconds")
        yield* sim.heal
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual([...logs.map(Array.dedupe), present], [["gap"], ["gap"], [1]])
      })
  )

  it.simulation(
    "a process that was frozen for longer than the retention learns of its loss",
    shortRetention,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* sim.inject(Fault.pause("n1", { for: "60 seconds" }))
        yield* sim.advance("30 seconds")
        yield* publish(sim, "n0", [1])
        yield* sim.advance("50 seconds")
        // A long outage can cause several gaps. This count is the same whether the pause begins at the join or later.
        assert.deepStrictEqual(log, ["gap", "gap"])
      })
  )

  it.simulation(
    "a message that died with its publisher is a gap after 5 s, and later ones follow after the retention",
    shortRetention,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const log = yield* follow(sim, "n1")
        yield* lose(sim, 1)
        yield* publish(sim, "n0", [2])
        yield* sim.advance(5)
        yield* sim.crash("n0")
        yield* sim.advance(5100)
        assert.deepStrictEqual(log, ["gap"])
        yield* sim.advance("6 seconds")
        assert.deepStrictEqual(log, ["gap", 2])
      })
  )

  it.simulation(
    "messages from before a subscription are no gap, and cause no delay",
    shortRetention,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        yield* sim.partition(["n0"])
        yield* publish(sim, "n0", [1])
        yield* sim.advance("2 seconds")
        const log = yield* follow(sim, "n1")
        yield* sim.advance("30 seconds")
        yield* sim.heal
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        // When the first member returns, n0 publishes an empty batch. If that member is n2, then n1 misses the batch,
        // and the next message would wait for its repair. So give the repair time. A wait for the message 1 would still
        // be noticed, because it lasts for the `gapTimeout` of 5 s.
        yield* sim.advance("1 second")
        yield* publish(sim, "n0", [2])
        yield* sim.advance(10)
        assert.deepStrictEqual(log, [2])
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(log, [2])
      })
  )

  it.simulation(
    "a new node starts in the middle of a sequence without waiting",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        yield* publish(sim, "n0", Array.range(1, 20))
        yield* sim.advance(500)
        yield* sim.join("new")
        const log = yield* follow(sim, "new")
        yield* start(sim)
        yield* publish(sim, "n0", [21])
        yield* sim.advance(10)
        assert.deepStrictEqual(log, [21])
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(log, [21])
      })
  )

  it.simulation(
    "a subscriber waits only for the end of a long hole that began before it",
    onlyRequests,
    (sim) =>
      Effect.gen(function*() {
        yield* start(sim)
        const cut = yield* sim.partition(["n0"])
        yield* publish(sim, "n0", Array.range(1, 150))
        yield* sim.advance(50)
        const log = yield* follow(sim, "n1")
        yield* sim.advance(50)
        yield* publish(sim, "n0", [151])
        yield* sim.advance(10)
        yield* cut.heal
        yield* publish(sim, "n0", [152])
        yield* sim.advance(600)
        assert.deepStrictEqual(log, [151, 152])
      })
  )

  it.simulation("a subscriber gets the end of a hole whose start has expired", {
    ...noRepair,
    gossip: { broadcast: { retention: "20 seconds", antiEntropy: { interval: "19 seconds" } } }
  }, (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const log = yield* follow(sim, "n1")
      yield* sim.partition(["n0"])
      yield* publish(sim, "n0", [1])
      yield* sim.advance("30 seconds")
      yield* sim.heal
      yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
      yield* lose(sim, 2)
      yield* publish(sim, "n0", [3])
      yield* sim.advance("7 seconds")
      assert.deepStrictEqual(log, ["gap", 2, 3])
    }))

  it.simulation(
    "a publisher stops telling its latest number when all members have confirmed it",
    options,
    (sim) =>
      Effect.gen(function*() {
        const told = () => sim.count("n1", GossipMetrics.messages, { kind: "LatestBatch", direction: "in" })
        yield* start(sim)
        yield* publish(sim, "n0", [1])
        yield* sim.advance("10 seconds")
        const before = told()
        yield* sim.advance("30 seconds")
        assert.isAbove(before, 0)
        assert.strictEqual(told(), before)
      })
  )
})
