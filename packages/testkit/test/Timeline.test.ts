import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Recorder from "../src/internal/timeline/recorder.ts"
import type { SimulationEvent } from "../src/SimulationEvent.ts"
import * as Timeline from "../src/Timeline.ts"
import { address, believes, datagram, everything, frame, ping, started, timeline } from "./internal/timeline/fixture.ts"

// -----------------------------------------------------------------------------
// helpers
// -----------------------------------------------------------------------------

/** Checks that a picture is well-formed XML, and returns the names of its elements. */
const elementsOf = (xml: string): ReadonlyArray<string> => {
  const token = /<(\/?)([a-zA-Z][\w-]*)((?:\s+[\w:-]+="[^"<]*")*)\s*(\/?)>|([^<]+)/gy
  const open: Array<string> = []
  const names: Array<string> = []
  let position = 0
  while (position < xml.length) {
    token.lastIndex = position
    const found = token.exec(xml)
    if (found === null) assert.fail(`not well-formed: ${xml.slice(position, position + 80)}`)
    const [all, end, name, attributes = "", isEmpty, text = ""] = found
    assert.notMatch(attributes + text, /&(?!(?:amp|lt|gt|quot|#39);)/)
    assert.notMatch(all, /(?![\t\n\r])\p{Control}|\p{Surrogate}|[\ufffe\uffff]/u)
    if (name !== undefined) {
      if (end === "/") assert.strictEqual(open.pop(), name)
      else {
        const keys = Array.from(attributes.matchAll(/([\w:-]+)="/g), ([, key]) => key)
        assert.strictEqual(new Set(keys).size, keys.length, all)
        names.push(name)
        if (isEmpty !== "/") open.push(name)
      }
    }
    position = token.lastIndex
  }
  assert.deepStrictEqual(open, [])
  return names
}

const hostile = `</script><img src=x onerror="alert(1)">'"&<!--]]>\u0000\u202e\ud800${"`${alert(1)}`"}`

/** A run in which every string contains HTML. */
const attack: Timeline.Timeline = timeline([
  { ...started(0, 0), node: hostile } as SimulationEvent,
  ...datagram(0, [0, 1], [1000, 1020], frame(ping(1, "<script>alert(1)</script>"))),
  ...datagram(1, [0, 1], [1000, 1020], frame(ping(1, "b")), hostile as "Loss"),
  believes(hostile, hostile, "Died", 2000),
  { ...believes(hostile, "b", "Died", 2500), change: hostile as "Died" } as SimulationEvent,
  { _tag: "FaultBegan", at: 3000, id: 0, fault: { _tag: "Pause", at: 3000, for: 100, node: hostile } },
  { _tag: "Note", at: 4000, text: hostile },
  { _tag: "ActionBegan", at: 4100, id: 0, node: hostile, kind: "Write", text: hostile },
  { _tag: "ActionEnded", at: 4200, id: 0, isFailure: true, outcome: hostile },
  { _tag: "Failed", at: 5000, problem: hostile },
  { _tag: "Violated", at: 5000, invariant: hostile, problem: hostile }
], {
  title: hostile,
  seed: hostile,
  nodes: [{ name: hostile, address: address(0) }, { name: "b", address: address(1) }]
})

// -----------------------------------------------------------------------------
// tests
// -----------------------------------------------------------------------------

describe("Timeline.svg", () => {
  it("the picture is well-formed XML", () => {
    const names = elementsOf(Timeline.svg(everything))
    assert.strictEqual(names[0], "svg")
    assert.include(names, "path")
    assert.notInclude(names, "script")
  })

  it("shows the title, the summary and the violations of a run", () => {
    const svg = Timeline.svg(everything)
    for (
      const text of [
        "a run",
        "seed 1",
        "1 connection ",
        "after 9 s: all agree: a and b do not",
        ">Suspect 1<"
      ]
    ) {
      assert.include(svg, text)
    }
  })

  it("shows routine messages only on request", () => {
    assert.notInclude(Timeline.svg(everything), ">Ping 3<")
    assert.include(Timeline.svg(everything, { routine: true }), ">Ping 3<")
  })

  it("shows a time window and highlights a node", () => {
    const svg = Timeline.svg(everything, { window: [1000, 1100], focus: "b", width: 800 })
    elementsOf(svg)
    assert.include(svg, "shown from 1 s to 1.1 s")
    assert.include(svg, `viewBox="0 0 800 `)
    assert.notStrictEqual(svg, Timeline.svg(everything, { window: [1000, 1100], width: 800 }))
  })

  it("shows the whole run for an empty window", () => {
    assert.strictEqual(Timeline.svg(everything, { window: [5, 5] }), Timeline.svg(everything))
  })

  it("the picture is well-formed XML even if strings from the run contain HTML", () => {
    const names = elementsOf(Timeline.svg(attack))
    assert.notInclude(names, "script")
    assert.notInclude(names, "img")
  })

  it("draws an empty run", () => {
    elementsOf(Timeline.svg(timeline([])))
    elementsOf(Timeline.svg(timeline([], { nodes: [], end: 0 })))
  })

  it("starts the picture of a failed run shortly before its first fault or printed step", () => {
    const failed: SimulationEvent = { _tag: "Failed", at: 600_000, problem: "too late" }
    const note = (at: number): SimulationEvent => ({ _tag: "Note", at, text: "a note" })
    const notes = Array.from({ length: 40 }, (_, i) => note(590_000 + 100 * i))
    const at = 570_000
    const pause: SimulationEvent = { _tag: "FaultBegan", at, id: 0, fault: { _tag: "Pause", at, for: 100, node: "a" } }
    const shown = (...events: Array<SimulationEvent>) =>
      /shown from ([^·<]*\ds?) /.exec(Timeline.svg(timeline(events, { end: 600_000 })))?.[1]
    assert.strictEqual(shown(note(590_000), failed), "585 s to 600")
    assert.strictEqual(shown(pause, ...notes, failed), "565 s to 600")
    assert.isUndefined(shown(failed))
    assert.isUndefined(shown(pause, ...notes))
  })

  it("the same run gives the same picture", () => {
    assert.strictEqual(Timeline.svg(structuredClone(everything)), Timeline.svg(everything))
  })

  it("shows the number of dropped events", () => {
    assert.include(Timeline.svg({ ...everything, truncated: 1234 }), "1,234 events not recorded")
    assert.notInclude(Timeline.svg(everything), "not recorded")
  })

  it("limits the size of the picture", () => {
    const recorder = Recorder.recorder()
    const payload = frame(ping(1, "b"))
    for (let i = 0; i < 40_000; i++) datagram(i, [0, 1], [i, i + 20.123], payload).forEach(recorder.record)
    const svg = Timeline.svg(recorder.timeline(timeline([], { end: 40_020 })), { routine: true })
    assert.isBelow(svg.length, 3_000_000)
  })
})

describe("Timeline.writeFile", () => {
  it.effect("writes the picture", () =>
    Effect.gen(function*() {
      const written = new Map<string, string>()
      const files = FileSystem.layerNoop({
        writeFileString: (path, data) => Effect.sync(() => void written.set(path, data))
      })
      yield* Timeline.writeFile(everything, "run.svg").pipe(Effect.provide(files))
      assert.strictEqual(written.get("run.svg"), Timeline.svg(everything))
    }))
})

describe("the recorder of a timeline", () => {
  const run = { title: "a run", seed: 1, nodes: everything.nodes, end: 10_000 }

  it("keeps all events in order until the recording is full", () => {
    const recorder = Recorder.recorder()
    everything.events.forEach(recorder.record)
    const kept = recorder.timeline(run)
    assert.deepStrictEqual(kept.events, everything.events)
    assert.strictEqual(kept.truncated, 0)
  })

  it("drops the oldest messages first, and counts them", () => {
    const recorder = Recorder.recorder({ capacity: 10 })
    recorder.record(started(0, 0))
    for (let i = 0; i < 10; i++) datagram(i, [0, 1], [i + 1, i + 1.5], frame(ping(i, "b"))).forEach(recorder.record)
    const { events, truncated } = recorder.timeline(run)
    assert.strictEqual(events.length, 10)
    assert.strictEqual(truncated, 11)
    assert.strictEqual(recorder.dropped(), 11)
    assert.deepStrictEqual(events[0], started(0, 0))
    assert.deepStrictEqual(events.slice(1).map(({ at }) => at), [6.5, 7, 7.5, 8, 8.5, 9, 9.5, 10, 10.5])
  })

  it("drops events other than messages only when no messages are left", () => {
    const recorder = Recorder.recorder({ capacity: 2 })
    for (let startCount = 1; startCount <= 5; startCount++) recorder.record(started(0, startCount, startCount))
    assert.deepStrictEqual(recorder.timeline(run).events.map(({ at }) => at), [4, 5])
  })

  it("limits the total size of the recorded datagrams", () => {
    const recorder = Recorder.recorder({ maxBytes: 1000 })
    for (let i = 0; i < 20; i++) datagram(i, [0, 1], [i, i], new Uint8Array(300)).forEach(recorder.record)
    const sent = recorder.timeline(run).events.filter((event) => event._tag === "DatagramSent")
    assert.deepStrictEqual(sent.map(({ id }) => id), [17, 18, 19])
    recorder.record(datagram(20, [0, 1], [20, 20], new Uint8Array(2000))[0]!)
    assert.deepStrictEqual(recorder.timeline(run).events, [])
  })

  it("copies payloads, so that later changes do not affect the recording", () => {
    const recorder = Recorder.recorder()
    const payload = frame(ping(1, "b"))
    recorder.record(datagram(0, [0, 1], [1, 2], payload)[0]!)
    payload.fill(0)
    const [event] = recorder.timeline(run).events
    assert.deepStrictEqual(event?._tag === "DatagramSent" ? event.payload : undefined, frame(ping(1, "b")))
  })
})

describe("the legend of a timeline", () => {
  it("gives a word of narrow letters less room than one of wide letters", () => {
    const svg = Timeline.svg(everything)
    const startOf = (word: string) =>
      Number(new RegExp(`<text class="f-soft" x="([\\d.]+)"[^>]*>${word}<`).exec(svg)![1])
    assert.isBelow(startOf("resume") - startOf("start"), startOf("leave") - startOf("pause") - 1)
  })
})
