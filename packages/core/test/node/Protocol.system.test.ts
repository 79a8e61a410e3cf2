import { Address, Gossip, LocalNode, Membership, Presence, Protocol, Topic, Transport } from "@effect-gossip/core"
import { inspect } from "@effect-gossip/core/internal/testing"
import { Fault, Simulation, Timeline } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Metric, Schedule, Schema, Stream } from "effect"
import { fieldId } from "effect/encoding/SchemaBinary"
import { onTestFinished, vi } from "vitest"
import * as Interceptor from "../../../testkit/test/support/interceptor.ts"
import { BaseMachine } from "../../src/membership/internal/baseMachine.ts"
import { builtIn, type BuiltInContext, type BuiltInMachine } from "../../src/node/builtInProtocol.ts"
import { PresenceMachine } from "../../src/presence/internal/machine.ts"
import { document, summarize } from "../observability/observing.ts"
import { keyOf, protocols, run } from "../support/deploys.ts"
import { assertAverage, attach, average } from "./pushSum.ts"

const Note = Schema.TaggedStruct("test/Note", { text: Schema.String.pipe(fieldId(1)) })
type Note = typeof Note.Type

const Notes = Schema.Union([Note])
type NoteContext = BuiltInContext<Note>

const note = (size = 1) => Note.make({ text: "x".repeat(size) })

/** A protocol that runs `round` with a random peer ten times per second. */
const notes = (
  round: (context: NoteContext, peer: Protocol.Peer) => void,
  hooks: (context: NoteContext) => Partial<BuiltInMachine<Note>> = () => ({})
): Protocol.Protocol<Note> => builtIn<Note, BuiltInMachine<Note>>({
  name: "notes",
  messages: Notes,
  make: (context) => {
    const next = () => {
      context.setTimer(100, next)
      const peer = Protocol.randomPeer(context)
      if (peer !== undefined) round(context, peer)
    }
    return { start: next, receive: () => {}, respond: () => note(), ...hooks(context) }
  }
})

const send = (context: NoteContext, { address }: Protocol.Peer) => context.send(address, note())
const ask = (context: NoteContext, { address }: Protocol.Peer) => context.request(address, note(), () => {})

const planted = (): never => {
  throw new Error("planted")
}

const assertNoSuspicion = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
  assert.isTrue(yield* sim.isAgreed)
  for (const { name } of sim.nodes) {
    assert.isAbove(sim.count(name, Membership.Metrics.probes, { result: "direct" }), 0)
    assert.strictEqual(
      sim.count(name, Membership.Metrics.probes),
      sim.count(name, Membership.Metrics.probes, { result: "direct" })
    )
  }
})

describe("a protocol of the application", () => {
  it("continues after a defect with the state from `saveState`", () =>
    run({ nodes: 1, allowDefects: true }, (sim) =>
      Effect.gen(function*() {
        const counter = Protocol.make({
          name: "counter",
          messages: Notes,
          make: (_context, saved: number | undefined) => {
            let count = saved ?? 0
            return { start: () => {}, receive: () => {}, saveState: () => count, next: () => ++count }
          }
        })
        const attached = yield* sim.on("n0", attach(counter))
        const next = sim.on("n0", attached.ask((machine) => machine.next()))
        assert.strictEqual(yield* next, 1)
        yield* Effect.flip(sim.on("n0", attached.askCallback<void>(planted)))
        assert.strictEqual(yield* next, 2)
        assert.strictEqual(sim.count("n0", Gossip.Metrics.protocolRestarts), 1)
      })))

  it.each([
    { place: "saveState", save: planted, restore: Number },
    { place: "make", save: String, restore: planted }
  ])("logs an exception in $place during a restart", ({ restore, save }) => {
    const counter = Protocol.make({
      name: "counter",
      messages: Notes,
      make: (_context, saved: string | undefined) => {
        let count = saved === undefined ? 0 : restore(saved)
        return {
          start: () => {},
          receive: () => {},
          saveState: (isRepeated: boolean) => isRepeated ? undefined : save(count),
          next: () => ++count
        }
      }
    })
    run({ nodes: 1, allowDefects: true }, (sim, lines) =>
      Effect.gen(function*() {
        const { ask } = yield* sim.on("n0", attach(counter))
        yield* ask((machine) => machine.next())
        yield* Effect.ignore(ask(planted))
        yield* sim.advance("5 seconds")
        assert.strictEqual(yield* ask((machine) => machine.next()), 1)
        assert.lengthOf(lines.filter((line) => line.includes("the protocol counter has a defect")), 2)
      }))
  })

  it("is sealed by the cluster key", () =>
    run(
      { nodes: 2, gossip: { keys: keyOf(1) }, layer: Layer.effectDiscard(attach(notes(sendSecret))) },
      (sim) =>
        Effect.gen(function*() {
          let sent = ""
          yield* sim.observe((event) => {
            if (event._tag === "DatagramSent") sent += String.fromCharCode(...event.payload)
          })
          yield* sim.advance("2 seconds")
          assert.isAbove(sim.count("n1", Gossip.Metrics.messages, { kind: "test/Note", direction: "in" }), 10)
          assert.notInclude(sent, "secret")
        })
    ))

  const sendSecret = (context: NoteContext, peer: Protocol.Peer) =>
    context.send(peer.address, Note.make({ text: "secret" }))

  it("names its own counters, up to a limit", () => {
    const rounds = Metric.counter("test_rounds")
    const count = (context: NoteContext) => {
      context.count(rounds, { kind: "fixed" })
      for (let index = 0; index < 50; index++) context.count(rounds, { kind: `${context.now} ${index}` })
    }
    run({ nodes: 2, layer: Layer.effectDiscard(attach(notes(count))) }, (sim, lines) =>
      Effect.gen(function*() {
        yield* sim.advance("2 seconds")
        assert.isAbove(sim.count("n0", rounds, { kind: "fixed" }), 15)
        assert.lengthOf(sim.metrics().filter(({ id }) => id === "test_rounds"), 2 * 256)
        assert.include(lines.join(), "the protocol notes has over 256 counters")
      }))
  })

  it("can be added in a rolling deploy", () => {
    const problems = new Set<string>()
    const round = (context: NoteContext, peer: Protocol.Peer) => {
      send(context, peer)
      context.request(
        peer.address,
        note(),
        (response, failure) => problems.add(`${peer.id} ${response?.text ?? failure?._tag}`)
      )
    }
    // each probe of the membership shares its datagram with a message that `n2` does not know
    const protocol = {
      ...notes(round, () => ({ piggyback: () => [Protocol.encode(Notes, note())] })),
      probes: ["test/Note"]
    } as const
    const layer = (_: unknown, index: number) => index < 2 ? Layer.effectDiscard(attach(protocol)) : Layer.empty
    run({ nodes: 3, layer }, (sim, lines) =>
      Effect.gen(function*() {
        yield* sim.advance("20 seconds")
        assert.sameMembers([...problems], ["n0 x", "n1 x", "n2 NotServed"])
        yield* assertNoSuspicion(sim)
        assert.deepStrictEqual(lines.filter((line) => !line.startsWith("Info")), [])
        for (const { name } of sim.nodes) assert.deepStrictEqual((yield* sim.peek(name, document)).problems, [])
      }))
  })

  it.each([false, true])("without datagrams shares the connection of requests only with isBulk (%s)", (isBulk) => {
    const protocol = Protocol.make({
      name: "notes",
      messages: Notes,
      isBulk,
      make: (context) => ({ start: () => {}, receive: () => {}, respond: () => note(), context })
    })
    run({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.blockUdp(["n0"], { at: "1 second" }))
        const attached = yield* sim.on("n0", attach(protocol))
        yield* sim.on("n1", attach(protocol))
        yield* sim.advance("10 seconds")
        const large: Array<number> = []
        yield* sim.network.observe((event) => {
          if (event._tag === "ConnectionDataSent" && event.bytes > 1000) large.push(event.id)
        })
        const exchange = attached.askCallback<void>(({ context }, complete) => {
          const { address } = context.members.at(0)
          context.request(address, note(1100), () => context.send(address, note(1100)))
          complete()
        })
        yield* sim.on("n0", exchange)
        yield* sim.advance("1 second")
        assert.lengthOf(large, 2)
        const [ofRequest, ofMessage] = large
        assert.strictEqual(ofMessage === ofRequest, isBulk)
      }))
  })

  it("exports its state as metrics, and shows its problems in the status", () =>
    run({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const [waiting, served] = [Metric.gauge("test_waiting"), Metric.counter("test_served")]
        const state = { waiting: 0, served: 0 }
        const node = yield* sim.on("n0", LocalNode.LocalNode)
        node.gauge(waiting, {}, () => -1)
        node.gauge(waiting, {}, () => state.waiting)
        node.counter(served, {}, () => state.served)
        const full = { nodes: [node.id], message: "The queue is full.", remedy: "Add a worker." }
        yield* node.status.addProblems(
          { kind: "QueueFull", severity: "Warning" },
          () => state.waiting > 2 ? [full] : []
        )
        assert.deepStrictEqual(summarize(yield* sim.peek("n0", document)), [])

        state.waiting = 3
        state.served = 7
        node.drop("UnknownRound")
        node.reportProblem("A worker has failed. Restart it", { kind: "WorkerFailed" })
        const gauges = sim.metrics().filter(({ id }) => id === waiting.id)
        assert.deepStrictEqual(gauges.map(({ state }) => state), [{ value: 3 }])
        assert.strictEqual(sim.count("n0", served), 7)
        assert.strictEqual(sim.count("n0", Gossip.Metrics.drops, { reason: "UnknownRound" }), 1)
        assert.sameMembers(summarize(yield* sim.peek("n0", document)), ["QueueFull n0", "WorkerFailed n0"])
      })))

  it("adds nothing to a datagram for an unknown peer", () => {
    const recipients = new Set<string>()
    const piggyback = (_: number, to: string) => (recipients.add(to), [])
    const stranger = Address.fromStringUnsafe("10.9.9.9:7946")
    const round = (context: NoteContext) => context.gossip(stranger)
    run(
      { nodes: 2, layer: Layer.effectDiscard(attach(notes(round, () => ({ piggyback })))) },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("2 seconds")
          assert.isNotEmpty(recipients)
          assert.notInclude([...recipients], stranger)
        })
    )
  })

  it("appears under its tags in the timeline, and does not hide other messages from an interceptor", () => {
    const seen = new Set<string>()
    const rewrite = Interceptor.messages((message) => (seen.add(message._tag), { ...message }))
    const intercepted = Layer.effect(
      Transport.Transport,
      Transport.Transport.useSync((inner) => Interceptor.transport(inner, rewrite))
    )
    const layer = Layer.effectDiscard(
      attach(notes(send, () => ({ piggyback: () => [Protocol.encode(Notes, note())] })))
    )
    const protocol = Layer.provideMerge(protocols.Swim, intercepted)
    const { timeline } = Simulation.record({ nodes: 2, parts: protocol, layer }, (sim) => sim.advance("3 seconds"))
    assert.include([...seen], "Ping")
    const picture = Timeline.svg(timeline, { routine: true })
    assert.include(picture, "test/Note")
    assert.notInclude(picture, "Undecodable")
  })
})

describe("a protocol that floods the node", () => {
  const repeat = (count: number, action: () => void) => Array.from({ length: count }).forEach(action)
  /** Only `n0` runs the protocol. */
  const onFirst = (protocol: Protocol.Protocol<Note>) => (_: unknown, index: number) =>
    index === 0 ? Layer.effectDiscard(attach(protocol)) : Layer.empty

  it("with datagrams leaves room for the membership", () => {
    const large = note(1300)
    const protocol = notes(() => {}, (context) => ({
      onMember: ({ address }) => {
        const flood = () => {
          repeat(100, () => context.send(address, large))
          context.setTimer(10, flood)
        }
        flood()
      }
    }))
    run({ nodes: 2, gossip: { sendCapacity: 16 }, layer: onFirst(protocol) }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* assertNoSuspicion(sim)
        assert.isAbove(sim.count("n0", Gossip.Metrics.drops, { reason: "SendQueueFull" }), 0)
        const peaks = sim.metrics().filter(({ id }) => id === "gossip_send_queue_peak")
        for (const peak of peaks) assert.isBelow(peak.type === "Gauge" ? Number(peak.state.value) : NaN, 8)
      }))
  })

  it("with requests leaves room for the requests of an essential protocol", () =>
    run({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("1 second")
        const Question = Schema.TaggedStruct("test/Question", {})
        const problems = new Set<string>()
        const flood = notes((context, peer) => repeat(300, () => ask(context, peer)))
        const essential: Protocol.Protocol<typeof Question.Type> = {
          name: "questions",
          messages: Schema.Union([Question]),
          isEssential: true,
          make: ({ members, request, setTimer }) => ({
            start: () =>
              void setTimer(
                100,
                () => request(members.at(0).address, Question.make({}), (_, failure) => problems.add(failure!._tag))
              ),
            receive: () => {}
          })
        }
        yield* sim.on("n0", Effect.andThen(attach(flood), attach(essential)))
        yield* sim.advance("200 millis")
        assert.deepStrictEqual([...problems], ["NotServed"])
      })))

  it.each([0, -60_000])("with timers of %d ms and log lines lets the time pass", (delay) => {
    let rounds = 0
    const protocol = notes(() => {}, (context) => ({
      start: function round() {
        context.log("Debug", "round")
        if (++rounds < 10_000) context.setTimer(delay, round)
      }
    }))
    run({ nodes: 2, layer: onFirst(protocol) }, (sim, lines) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        assert.isBelow(rounds, 10_000)
        yield* assertNoSuspicion(sim)
        assert.deepStrictEqual(lines, [])
      }))
  })
})

describe("a defect in a protocol", () => {
  class News extends Topic.Service<News>()("test/News", { payload: Schema.Int }) {}

  const Picky = Schema.Union([
    Schema.TaggedStruct("test/Note", { text: Schema.String.check(Schema.makeFilter(planted)) })
  ])
  const huge = note(5 * 1024 * 1024)
  const invalid = { _tag: "test/Note", text: 7 } as unknown as Note

  const defects: Record<string, Protocol.Protocol<Note>> = {
    make: { ...notes(send), make: planted },
    start: notes(send, () => ({ start: planted })),
    "every step": notes(send, () => ({ onStepStart: planted, onStop: planted })),
    "the end of a step": notes(send, () => ({ onStepEnd: planted })),
    "a timer": notes(planted),
    "a deferred action": notes((context) => context.defer(planted)),
    receive: notes(send, () => ({ receive: planted })),
    respond: notes(ask, () => ({ respond: planted })),
    "the callback of a request": notes((context, { address }) => context.request(address, note(), planted)),
    onMember: notes(send, () => ({ onMember: planted })),
    piggyback: notes(send, () => ({ piggyback: planted })),
    "the length of a piggybacked message": notes(send, () => ({ piggyback: () => [Uint8Array.of(100, 1)] })),
    "the size of piggybacked messages": notes(send, () => ({ piggyback: () => [Protocol.encode(Notes, note(2000))] })),
    "the delay of a timer": notes((context) => context.setTimer(NaN, () => {})),
    "the type of the delay of a timer": notes((context) => context.setTimer([] as never, () => {})),
    "a check of its schema": { ...notes(send), messages: Picky },
    "the content of a message": notes((context, { address }) => context.send(address, invalid)),
    "the content of a response": notes(ask, () => ({ respond: () => invalid })),
    "the size of a message": notes((context, { address }) => context.send(address, note(2000))),
    "the size of a request": once((context, { address }) => context.request(address, huge, () => {})),
    "the size of a response": once(ask, () => ({ respond: () => huge }))
  }

  function once(...[round, hooks]: Parameters<typeof notes>) {
    const done = new WeakSet<NoteContext>()
    return notes((context, peer) => done.has(context) || (done.add(context), round(context, peer)), hooks)
  }

  for (const [place, protocol] of Object.entries(defects)) {
    it(`in ${place} stops no other protocol, and the log names the protocol`, () => {
      const layer = (node: unknown, index: number) =>
        Layer.mergeAll(Layer.effectDiscard(attach(protocol)), average(node, index), News.layer)
      run({ nodes: 3, allowDefects: true, layer }, (sim, lines) =>
        Effect.gen(function*() {
          const first = yield* sim.on(
            "n1",
            Effect.forkScoped(News.use(({ messages }) => Stream.runHead(Stream.filter(messages, Topic.isMessage))))
          )
          yield* sim.advance("3 seconds")
          yield* sim.on("n0", News.use((news) => news.publish(1)))
          yield* sim.advance("5 seconds")
          assert.strictEqual(first.pollUnsafe()?._tag, "Success")
          // a single lost share would change the average
          yield* assertAverage(sim)
          yield* assertNoSuspicion(sim)
          const complaints = lines.filter((line) => !line.startsWith("Info"))
          assert.isNotEmpty(complaints)
          for (const line of complaints) assert.include(line, "the protocol notes")
        }))
    })
  }

  it("ends only this protocol when the retry policy has ended", () =>
    run(
      { nodes: 2, allowDefects: true, gossip: { defectRetryPolicy: Schedule.recurs(1) } },
      (sim) =>
        Effect.gen(function*() {
          const attached = yield* sim.on("n0", attach(notes(planted)))
          const waiting = yield* sim.on("n0", Effect.forkScoped(Effect.flip(attached.askCallback<void>(() => {}))))
          yield* sim.advance("5 seconds")
          assert.oneOf((yield* Fiber.join(waiting)).reason._tag, ["PermanentFailure", "ProtocolDefect"])
          assert.strictEqual(
            (yield* sim.on("n0", Effect.flip(attached.askCallback<void>(() => {})))).reason._tag,
            "PermanentFailure"
          )
          const { problems } = yield* sim.peek("n0", document)
          assert.deepStrictEqual(summarize({ problems }), ["Defect n0"])
          assert.include(problems[0], { about: "notes", severity: "Error" })
          yield* assertNoSuspicion(sim)
        })
    ))

  it.each([
    { isEssential: false, outcome: "runs" },
    { isEssential: true, outcome: "PermanentFailure" }
  ])(
    "with isEssential $isEssential has the outcome $outcome for the node when the retry policy has ended",
    ({ isEssential, outcome }) =>
      run(
        { nodes: 1, allowDefects: true, gossip: { defectRetryPolicy: Schedule.recurs(0) } },
        (sim) =>
          Effect.gen(function*() {
            const node = yield* sim.on("n0", LocalNode.LocalNode)
            let actual = "runs"
            const watch = Effect.map(Effect.flip(node.failure), ({ reason }) => {
              actual = reason._tag
            })
            yield* Effect.forkScoped(watch)
            yield* node.attach({ ...defects["start"]!, isEssential })
            yield* sim.advance("1 second")
            assert.strictEqual(actual, outcome)
          })
      )
  )

  it.each([
    { outcome: "completes", failedRestarts: 1, hasLeft: true },
    { outcome: "fails", failedRestarts: 2, hasLeft: false }
  ])(
    "$outcome a waiting `leave` if $failedRestarts of the restarts cannot save the state",
    (expected) =>
      run({ nodes: 2, allowDefects: true }, (sim) =>
        Effect.gen(function*() {
          const membership = yield* sim.on("n0", Membership.Membership)
          onTestFinished(() => {
            vi.restoreAllMocks()
          })
          vi.spyOn(BaseMachine.prototype, "forget").mockImplementationOnce(planted)
          const saveState = vi.spyOn(BaseMachine.prototype, "saveState")
          for (let restart = 0; restart < expected.failedRestarts; restart++) saveState.mockImplementationOnce(planted)
          yield* Effect.ignore(membership.forget("n1"))
          assert.strictEqual(yield* sim.on("n0", Effect.isSuccess(membership.leave)), expected.hasLeft)
        }))
  )

  it("fails the commands of a protocol that cannot start", () =>
    run({ nodes: 1, allowDefects: true }, (sim) =>
      Effect.gen(function*() {
        const attached = yield* sim.on("n0", attach(defects["make"]!))
        assert.throws(attached.machine, /the protocol notes has no state machine/)
        assert.strictEqual(
          (yield* sim.on("n0", Effect.flip(attached.askCallback<void>(() => {})))).reason._tag,
          "ProtocolDefect"
        )
      })))

  it("drops the unsent messages of the step", () =>
    run(
      {
        nodes: 2,
        allowDefects: true,
        layer: Layer.effectDiscard(attach(notes((...args) => (send(...args), ask(...args), planted()))))
      },
      (sim) =>
        Effect.gen(function*() {
          const sent: Array<string> = []
          yield* sim.observe((event) => {
            if (event._tag === "DatagramSent") sent.push(...decode(event.payload))
          })
          yield* sim.advance("5 seconds")
          assert.include(sent, "Ping")
          assert.notInclude(sent, "Other")
          assert.strictEqual(sim.count("n0", Gossip.Metrics.requests, { result: "refused" }), 0)
        })
    ))

  const decode = (frame: Uint8Array) => inspect(frame).messages.map(({ _tag }) => _tag)

  it("does not hide the members that leave before the restart", () =>
    run(
      { nodes: 2, allowDefects: true, gossip: { defectRetryPolicy: Schedule.spaced("5 seconds") } },
      (sim) =>
        Effect.gen(function*() {
          const changes: Array<string> = []
          const onMember = ({ id, status }: Protocol.MemberChange) => changes.push(`${id} ${status}`)
          const attached = yield* sim.on("n0", attach(notes(send, () => ({ onMember }))))
          yield* sim.advance("1 second")
          yield* sim.on("n0", Effect.exit(attached.askCallback(planted)))
          yield* sim.stop("n1")
          yield* sim.advance("10 seconds")
          assert.deepStrictEqual(changes, ["n1 Alive", "n1 Left"])
        })
    ))

  it("for presence does not end the publication of changes", () => {
    class Online extends Presence.Service<Online>()("test/Online", { key: Schema.Int, value: Schema.Int }) {}
    const update = vi.spyOn(PresenceMachine.prototype, "update")
    onTestFinished(() => update.mockRestore())
    run({ nodes: 2, allowDefects: true, layer: Online.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("20 seconds")
        update.mockImplementationOnce(planted)
        yield* sim.on("n0", Online.use((online) => online.track(1, 1)))
        yield* sim.advance("20 seconds")
        yield* sim.on("n0", Online.use((online) => online.track(2, 2)))
        yield* sim.advance("100 millis")
        assert.lengthOf(yield* sim.on("n1", Online.use((online) => online.entries)), 2)
      }))
  })

  it("for membership reports the members that it has lost as dead", () => {
    const failing = vi.spyOn(BaseMachine.prototype, "forget").mockImplementation(planted)
    onTestFinished(() => failing.mockRestore())
    run({ nodes: 2, allowDefects: true }, (sim) =>
      Effect.gen(function*() {
        const changes: Array<string> = []
        const onMember = ({ id, status }: Protocol.MemberChange) => changes.push(`${id} ${status}`)
        yield* sim.on("n0", attach(notes(send, () => ({ onMember }))))
        yield* sim.advance("1 second")
        yield* sim.crash("n1")
        // the second restart in a row begins with an empty table
        for (const _ of [1, 2]) {
          const error = yield* sim.on("n0", Effect.flip(Membership.Membership.use(({ forget }) => forget("n1"))))
          assert.strictEqual(error.reason._tag, "ProtocolDefect")
          yield* sim.advance("800 millis")
        }
        assert.deepStrictEqual([...new Set(changes)], ["n1 Alive", "n1 Dead", "n1 Reaped"])
      }))
  })
})

describe("attach", () => {
  const withFields = (tag: string, fields: Schema.Struct.Fields) => Schema.Union([Schema.TaggedStruct(tag, fields)])
  const mistakes: Record<string, [messages: unknown, error: RegExp]> = {
    "the tag of another protocol": [withFields("Ping", {}), /"Swim" already handles the message Ping. Begin each tag/],
    "one tag twice": [Schema.Union([Note, Schema.TaggedStruct("test/Note", {})]), /cannot encode its messages/],
    "a field without a binary form": [withFields("test/A", { a: Schema.instanceOf(WeakMap) }), /cannot encode its/],
    "a field with a single value": [withFields("test/A", { a: Schema.Literal(1) }), /field a of test\/A is a single/],
    "a tag that is not ASCII": [withFields("test/Größe", {}), /must have 1 to 128 ASCII characters/]
  }
  for (const [mistake, [messages, error]] of Object.entries(mistakes)) {
    it(`dies for ${mistake}`, () =>
      run({ nodes: 1 }, (sim) =>
        Effect.gen(function*() {
          const attempt = attach({ ...notes(send), messages: messages as typeof Notes })
          const defect = String(yield* sim.on("n0", Effect.catchDefect(attempt, Effect.succeed)))
          assert.include(defect, `the node cannot run the protocol "notes"`)
          assert.match(defect, error)
        })))
  }

  it("runs `start` before all other steps, and `onStop` only after `start`", () =>
    run({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const steps: Array<string> = []
        const hooks = () => ({ start: () => steps.push("start"), onStop: () => steps.push("stop") })
        const protocol = notes(send, hooks)
        yield* sim.on("n0", Effect.scoped(attach(protocol)))
        const told = Effect.flatMap(
          attach(protocol),
          ({ tellInStep }) => Effect.sync(() => tellInStep(() => steps.push("told")))
        )
        const other = yield* sim.on(
          "n0",
          attach({ ...protocol, messages: Schema.Union([]), make: notes(() => {}).make })
        )
        // the caller of `askCallback` resumes within the step
        yield* sim.on("n0", Effect.andThen(other.askCallback<void>((_, complete) => complete()), told))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(steps, ["start", "told"])
      })))

  it("accepts tagged classes as messages", () => {
    class Greeting extends Schema.TaggedClass<Greeting>()("test/Greeting", { to: Schema.String }) {}
    const received: Array<Greeting> = []
    const greet = attach({
      name: "greetings",
      messages: Schema.Union([Greeting]),
      make: ({ send }) => ({
        start: () => {},
        onMember: ({ address, id }) => send(address, new Greeting({ to: id })),
        receive: (_, greeting) => void received.push(greeting)
      })
    })
    run({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        for (const name of ["n0", "n1"]) {
          yield* sim.advance("1 second")
          yield* sim.on(name, greet)
        }
        yield* sim.advance("1 second")
        assert.deepStrictEqual(received, [new Greeting({ to: "n0" })])
      }))
  })
})
