import type { Machine, ProtocolContext } from "@effect-gossip/core/Protocol"
import * as Latency from "@effect-gossip/testkit/Latency"
import { assert, describe, it } from "@effect/vitest"
import type { Message } from "../../../packages/core/src/allMessages.ts"
import { Agenda } from "../../src/epidemics/agenda.ts"
import * as Experiment from "../../src/epidemics/Experiment.ts"

const nack = (nonce: number): Message => ({ _tag: "Nack", nonce })

/** Relays the first message that it receives to `fanOut` random members, in the next round. */
class Relay implements Machine<Message> {
  readonly context: ProtocolContext<Message>
  readonly fanOut: number
  readonly onFirst: (index: number) => void
  readonly index: number
  isReached = false
  responses: Array<string> = []

  constructor(context: ProtocolContext<Message>, index: number, fanOut: number, onFirst: (index: number) => void) {
    this.context = context
    this.index = index
    this.fanOut = fanOut
    this.onFirst = onFirst
  }

  start(): void {}

  receive(): void {
    if (this.isReached) return
    this.isReached = true
    this.context.defer(() => this.onFirst(this.index))
    this.context.setTimer(100 - this.context.now % 100, () => {
      const { members, random } = this.context
      for (let i = 0; i < this.fanOut; i++) {
        this.context.send(members.at(Math.floor(random.nextDoubleUnsafe() * members.size)).address, nack(2))
      }
    })
  }

  respond(): Message | undefined {
    return this.isReached ? nack(3) : undefined
  }

  request(index: number): void {
    this.context.request(this.context.members.at(index).address, nack(1), (response, failure) => {
      this.responses.push(`${response?._tag ?? failure!.problem} ${this.context.now}`)
    })
  }
}

const make = (
  options: Partial<Experiment.Options<Relay>> = {},
  fanOut = 2,
  onFirst: (index: number) => void = () => {}
) =>
  Experiment.makeUnsafe({
    nodes: 100,
    seed: "test",
    machine: (context, index) => new Relay(context, index, fanOut, onFirst),
    ...options
  })

const start = (experiment: Experiment.Experiment<Relay>) => experiment.step(0, (machine) => machine.receive())

describe("an experiment", () => {
  it("gives the same run for the same seed", () => {
    const run = (seed: string) => {
      const times: Array<string> = []
      const experiment = make({ seed }, 2, (index) => times.push(`${index} ${experiment.now}`))
      start(experiment)
      experiment.run({ until: 10_000 })
      assert.strictEqual(experiment.now, 10_000)
      assert.strictEqual(experiment.counters.messages, 2 * times.length)
      return times
    }
    const times = run("a")
    assert.isAbove(times.length, 60)
    for (const line of times.slice(1)) assert.strictEqual(Number(line.split(" ")[1]) % 100, Experiment.defaultLatency)
    assert.deepStrictEqual(run("a"), times)
    assert.notDeepEqual(run("b"), times)
  })

  it("every node sees all other nodes as members, sorted by name", () => {
    const { contexts } = make({ nodes: 11 })
    const names = contexts.map(({ id }) => id)
    assert.strictEqual(new Set(contexts.map(({ address }) => address)).size, 11)
    assert.deepStrictEqual(names.toSorted(), names)
    for (const [index, { address, id, members }] of contexts.entries()) {
      const others = Array.from({ length: members.size }, (_, at) => members.at(at).id)
      assert.deepStrictEqual(others, names.toSpliced(index, 1))
      assert.isUndefined(members.get(id))
      assert.isFalse(members.hasAddress(address))
      for (const other of others) assert.strictEqual(members.get(other)?.id, other)
      for (const from of ["", "n04x", ...names]) {
        assert.isUndefined(members.get(`${from}x`))
        assert.strictEqual(members.after(from)!.id, others.find((other) => other > from) ?? others[0])
      }
    }
  })

  it("loses the given share of datagrams", () => {
    // with a small fan-out, the run can end because all datagrams of the first node are lost
    const lossy = make({ loss: 0.5, nodes: 1000 }, 20)
    start(lossy)
    lossy.run({ until: 10_000 })
    assert.closeTo(lossy.counters.lost / lossy.counters.datagrams, 0.5, 0.05)
  })

  it("delivers messages after the given latency", () => {
    const delays: Array<number> = []
    const experiment = make({ latency: Latency.uniform(10, 30) }, 8, () => {
      if (experiment.now > 0) delays.push(experiment.now % 100)
    })
    start(experiment)
    experiment.run({ until: 10_000 })
    assert.isAbove(delays.length, 50)
    assert(delays.every((delay) => delay >= 10 && delay < 30))
    assert.isAbove(new Set(delays).size, 50)
  })

  it("runs until a given time, or until no event is left", () => {
    let reached = 0
    const experiment = make({}, 2, () => reached++)
    start(experiment)
    experiment.run({ until: 150 })
    assert.strictEqual(experiment.now, 150)
    const before = reached
    experiment.run({ until: Infinity })
    assert.isAbove(reached, before)
    assert.isFinite(experiment.now)
  })

  it("delivers requests and responses, and reports when a response is missing", () => {
    const experiment = make()
    start(experiment)
    experiment.step(5, (machine) => machine.request(0))
    experiment.run({ until: 10 })
    experiment.step(6, (machine) => machine.request(1))
    experiment.run({ until: 20 })
    assert.deepStrictEqual(experiment.machines[5]!.responses, ["Nack 2"])
    assert.deepStrictEqual(experiment.machines[6]!.responses, ["there is no response 12"])
    assert.strictEqual(experiment.counters.requests, 2)
  })

  it("packs all messages sent to one peer in one step into a single datagram", () => {
    const experiment = make({ nodes: 2 }, 5)
    const datagrams: Array<number> = []
    experiment.onDatagram((from, to, messages, isLost) => {
      assert.deepStrictEqual([from, to, isLost], [0, 1, false])
      datagrams.push(messages.length)
    })
    start(experiment)
    experiment.run({ until: 150 })
    assert.deepStrictEqual(datagrams, [5])
  })

  it("refuses invalid options", () => {
    assert.throws(() => make({ nodes: 0 }), /nodes/)
    assert.throws(() => make({ loss: 2 }), /loss/)
    assert.throws(() => make({ latency: -1 }), /latency/)
    assert.throws(() => make({ nodes: 1.5 }), "not an integer")
  })
})

describe("the event queue", () => {
  it("returns the events in chronological order", () => {
    const agenda = new Agenda<number>()
    const times = Array.from({ length: 500 }, (_, index) => (index * 7919) % 101)
    for (const time of times) agenda.at(time).shuffled.push(time)
    const seen: Array<number> = []
    while (agenda.next !== Infinity) {
      const { next } = agenda
      const bucket = agenda.take().shuffled
      assert(bucket.every((time) => time === next))
      seen.push(...bucket)
    }
    assert.deepStrictEqual(seen, times.toSorted((a, b) => a - b))
  })
})
