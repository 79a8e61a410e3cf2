import { assert, describe, it } from "@effect/vitest"
import * as Models from "../../../src/internal/timeline/model.ts"
import { maxArrows } from "../../../src/internal/timeline/traffic.ts"
import type { SimulationEvent } from "../../../src/SimulationEvent.ts"
import { address, believes, datagram, everything, frame, ping, started, suspect, timeline } from "./fixture.ts"

const arrowsOf = (events: ReadonlyArray<SimulationEvent>) => {
  const model = Models.make(timeline(events))
  return model.arrows.map((arrow) => ({
    ...arrow,
    kinds: arrow.content.map(({ kind }) => model.kinds[kind]!.name),
    subjects: arrow.content.map(({ subject }) => subject)
  }))
}

describe("timeline/model", () => {
  it("combines the send and delivery events of a datagram into one arrow", () => {
    const [arrow, ...others] = arrowsOf(datagram(5, [0, 2], [1000, 1023.4567], frame(ping(9, "c"), suspect("b", "a"))))
    assert.deepStrictEqual(others, [])
    assert.deepInclude(arrow, { from: 0, to: 2, sent: 1000, end: 1023.457, delivery: "Arrived", sort: "Datagram" })
    assert.deepStrictEqual(arrow!.kinds, ["Ping", "Suspect"])
    assert.deepStrictEqual(arrow!.subjects, ["c", "b"])
  })

  it("marks a lost datagram", () => {
    assert.strictEqual(arrowsOf(datagram(0, [0, 1], [5, 5], frame(ping(1, "b")), "Loss"))[0]!.delivery, "Lost")
  })

  it("draws the second arrival of a duplicated datagram as a copy", () => {
    const [sent, delivered] = datagram(0, [0, 1], [5, 8], frame(ping(1, "b")))
    const ends = { id: 0, from: address(0), to: address(1) }
    const arrows = arrowsOf([
      sent!,
      { _tag: "DatagramDuplicated", at: 5, ...ends },
      delivered!,
      { _tag: "DatagramDelivered", at: 30, ...ends }
    ])
    assert.deepStrictEqual(arrows.map(({ end, sort }) => [sort, end]), [["Datagram", 8], ["Copy", 30]])
  })

  it("marks a corrupted datagram", () => {
    const [sent, delivered] = datagram(0, [0, 1], [5, 8], frame(ping(1, "b")))
    const corrupted = { _tag: "DatagramCorrupted", at: 5, id: 0, from: address(0), to: address(1) } as const
    const [arrow] = arrowsOf([sent!, { ...corrupted, payload: Uint8Array.of(1, 2) }, delivered!])
    assert.isTrue(arrow!.isCorrupted)
  })

  it("keeps messages that are in transit at the end of the run", () => {
    const [sent] = datagram(0, [0, 1], [9990, 0], frame(ping(1, "b")))
    assert.deepInclude(arrowsOf([sent!])[0], { delivery: "UnderWay", end: 10_000 })
  })

  it("labels a datagram that cannot be decoded", () => {
    assert.deepStrictEqual(arrowsOf(datagram(0, [0, 1], [1, 2], Uint8Array.of(1, 2, 3)))[0]!.kinds, ["Undecodable"])
  })

  it("draws the writes to a connection, and marks those that fail", () => {
    const ends = { id: 0, from: address(0), to: address(1) }
    const back = { id: 0, from: address(1), to: address(0) }
    const opened: ReadonlyArray<SimulationEvent> = [
      { _tag: "ConnectionOpened", at: 1, ...ends },
      { _tag: "ConnectionDataSent", at: 1, bytes: 10, ...ends }
    ]
    const answered = arrowsOf([
      ...opened,
      { _tag: "ConnectionDataDelivered", at: 4, ...ends },
      { _tag: "ConnectionDataSent", at: 4, bytes: 20, ...back },
      { _tag: "ConnectionDataDelivered", at: 9, ...back },
      { _tag: "ConnectionClosed", at: 9, outcome: "Closed", ...ends }
    ])
    assert.deepStrictEqual(
      answered.map(({ end, delivery, from, sent, sort, to }) => [sort, from, to, sent, end, delivery]),
      [
        ["Request", 0, 1, 1, 4, "Arrived"],
        ["Response", 1, 0, 4, 9, "Arrived"]
      ]
    )
    const broken = arrowsOf([...opened, { _tag: "ConnectionClosed", at: 3, outcome: "Reset", ...ends }])
    assert.deepStrictEqual(broken.map(({ delivery, sort }) => [sort, delivery]), [["Request", "Lost"]])
    const refused = arrowsOf([
      opened[0]!,
      { _tag: "ConnectionClosed", at: 9, outcome: "NotAccepted", ...ends }
    ])
    assert.deepStrictEqual(refused.map(({ delivery }) => delivery), ["Lost"])
  })

  it("adds lanes for a limited number of unknown addresses", () => {
    const events = Array.from({ length: 9 }, (_, i) => datagram(i, [0, 100 + i], [i, i], frame(ping(1, "x")), "Loss"))
    const model = Models.make(timeline(events.flat()))
    assert.deepStrictEqual(model.lanes.slice(3, 5).map(({ isUnknown, name }) => [name, isUnknown]), [
      [address(100), true],
      [address(101), true]
    ])
    assert.strictEqual(model.lanes.length, 9)
    assert.strictEqual(model.arrows.length, 6)
  })

  it("contains the processes, crashes and pauses of nodes", () => {
    const { lanes } = Models.make(everything)
    assert.deepStrictEqual(lanes[2]!.lives, [
      { from: 0, to: 4000, leaves: 4000 },
      { from: 6000, to: 10_000, leaves: 10_000 }
    ])
    assert.deepStrictEqual(lanes[1]!.pauses, [[7000, 8000]])
    assert.deepInclude(lanes[0]!.lives[0], { leaves: 9500 })
  })

  it("draws a node without a start event as always running", () => {
    assert.deepStrictEqual(Models.make(timeline([])).lanes[0]!.lives, [{ from: 0, to: 10_000, leaves: 10_000 }])
    assert.deepStrictEqual(Models.make(timeline([started(0, 500)])).lanes[0]!.lives, [
      { from: 500, to: 10_000, leaves: 10_000 }
    ])
  })

  it("contains the affected nodes and the end of each fault", () => {
    const [partition, jump] = Models.make(everything).faults
    assert.deepInclude(partition, {
      kind: "Partition",
      at: 4000,
      end: 7000,
      lanes: [1, 2],
      words: "b, c are partitioned from all others for 3 s"
    })
    assert.deepInclude(jump, { kind: "ClockJump", at: 5000, end: 5000, lanes: [0] })
  })

  it("marks changes of membership, and replaces addresses by names", () => {
    const model = Models.make(everything)
    const marks = model.marks.map(({ label, lane, look }) => [model.lanes[lane]!.name, model.looks[look]!.kind, label])
    assert.includeDeepMembers(marks, [["b", "Died", "c"], ["c", "Started", "process 2"], ["c", "Crashed", ""]])
    assert.deepStrictEqual(model.notes, [{ at: 4000, text: "cut b off" }])
  })

  it("the run ends with its last event, even if the timeline states an earlier end", () => {
    assert.strictEqual(Models.make(timeline([{ _tag: "Note", at: 12_000, text: "late" }])).end, 12_000)
    assert.strictEqual(Models.make(timeline([], { end: 0 })).end, 1)
  })

  it("omits events after the end of the run", () => {
    const model = Models.make(timeline([
      started(0, 0),
      { _tag: "RunEnded", at: 10_000 },
      { _tag: "NodeStopped", at: 10_001, node: "a" }
    ]))
    assert.strictEqual(model.end, 10_000)
    assert.strictEqual(model.marks.length, 1)
  })

  it("keeps the most recent marks and notes when there are too many, because a failure is at the end", () => {
    const times = Array.from({ length: 20_005 }, (_, at) => at)
    const { marks, notes } = Models.make(
      timeline(
        times.flatMap((
          at
        ): Array<SimulationEvent> => [believes("a", "b", "Suspected", at), { _tag: "Note", at, text: "a note" }])
      )
    )
    assert.deepStrictEqual([marks.length, marks.at(-1)!.at], [20_000, 20_004])
    assert.deepStrictEqual([notes.length, notes.at(-1)!.at], [2000, 20_004])
  })

  it("keeps only the most recent arrows when there are too many", () => {
    const events: Array<SimulationEvent> = []
    const payload = frame(ping(1, "b"))
    for (let i = 0; i < maxArrows + 5; i++) events.push(...datagram(i, [0, 1], [i / 10, i / 10], payload))
    const { arrows, missing } = Models.make(timeline(events))
    assert.strictEqual(arrows.length, maxArrows)
    assert.deepStrictEqual(missing, { events: 5, until: 0.5 })
  })
})
