import { assert, describe, it } from "@effect/vitest"
import * as Arr from "effect/Array"
import { draw } from "../../../src/internal/timeline/draw.ts"
import type { View } from "../../../src/internal/timeline/layout.ts"
import * as Models from "../../../src/internal/timeline/model.ts"
import type { Colour } from "../../../src/internal/timeline/palette.ts"
import type { Shape } from "../../../src/internal/timeline/shapes.ts"
import { believes, datagram, everything, frame, ping, timeline } from "./fixture.ts"

const model = Models.make(everything)
const whole: View = { from: model.whole[0], to: model.whole[1], width: 1000, hidden: new Set(), focus: undefined }
const shapesOf = (view: Partial<View>, of = model): ReadonlyArray<Shape> =>
  draw(of, { ...whole, ...view }).layers.flatMap(({ shapes }) => shapes)
const labelsOf = (view: Partial<View>, of = model) => shapesOf(view, of).filter((shape) => shape._tag === "text")
const textsOf = (view: Partial<View>, of = model): ReadonlyArray<string> => labelsOf(view, of).map(({ text }) => text)

/** Returns the line segments of a colour. */
const segmentsOf = (view: Partial<View>, colour: Colour, of = model) =>
  shapesOf(view, of)
    .flatMap((shape) => shape._tag === "lines" && shape.colour === colour ? Arr.chunksOf(shape.points, 4) : [])
    .map(([x1, y1, x2, y2]) => ({ x1, y1: y1!, x2: x2!, y2: y2! }))

describe("timeline/draw", () => {
  it("draws each arrow from the sender at the time of sending to the receiver at the time of arrival", () => {
    const view = { from: 1000, to: 1100 }
    const [a, b] = segmentsOf(view, "lane")
    const x = (millis: number) => a!.x1 + millis * (a!.x2 - a!.x1) / 100
    const arrows = [...segmentsOf(view, "ping"), ...segmentsOf(view, "suspect")]
    assert.deepStrictEqual(arrows.map(({ y1, y2 }) => [y1, y2]), [[a!.y1, b!.y1], [b!.y1, a!.y1]])
    assert.approximately(arrows[0]!.x1, x(0), 1e-6)
    assert.approximately(arrows[0]!.x2, x(20), 1e-6)
    assert.approximately(arrows[1]!.x2, x(45), 1e-6)
  })

  it("draws a message lost on the link as a short arrow, and one that the receiver drops as a long arrow", () => {
    const lost = Models.make(timeline([
      ...datagram(0, [0, 2], [1000, 1000], frame(ping(1, "c")), "Loss"),
      ...datagram(1, [0, 2], [2000, 2020], frame(ping(2, "c")), "NoSuchAddress")
    ]))
    const [short, long] = segmentsOf({}, "ping", lost).map(({ y1, y2 }) => y2 - y1)
    const [a, b] = segmentsOf({}, "lane", lost)
    assert.isAtMost(short!, 17)
    assert.isAbove(long!, b!.y1 - a!.y1)
    assert.lengthOf(segmentsOf({}, "violation", lost), 4, "two crosses")
  })

  it("omits messages that are outside the time window or of a hidden kind", () => {
    assert.deepStrictEqual(segmentsOf({ from: 8000, to: 9000 }, "ping"), [])
    // a datagram with an ack and a membership update has the colour of the update
    const coloursWithout = (...kinds: Array<string>) =>
      (["ack", "suspect"] as const).filter((colour) =>
        segmentsOf({ from: 1000, to: 1100, hidden: new Set(kinds) }, colour).length > 0
      )
    assert.deepStrictEqual(coloursWithout("Ack"), ["suspect"])
    assert.deepStrictEqual(coloursWithout("Suspect"), ["ack"])
    assert.deepStrictEqual(coloursWithout("Ack", "Suspect"), [])
  })

  it("keeps coordinates small in a short time window", () => {
    const [arrow] = segmentsOf({ from: 1010, to: 1010.5 }, "ping")
    assert.isAbove(arrow!.x1, -100)
    assert.isBelow(arrow!.x2, 1100)
  })

  it("labels the time axis in seconds", () => {
    assert.includeMembers([...textsOf({})], ["0 s", "2 s", "10 s"])
    assert.includeMembers([...textsOf({ from: 1000, to: 1010 })], ["1.000 s", "1.004 s"])
  })

  it("places overlapping faults in different rows", () => {
    const [partition, jump] = model.faults.map(({ words }) => labelsOf({}).find(({ text }) => text === words))
    assert.isAbove(Math.abs(partition!.y - jump!.y), 10)
  })

  it("combines marks that would overlap", () => {
    const crowd = Models.make(
      timeline(["b", "c", "b", "c"].map((member, i) => believes("a", member, "Joined", 5000 + i)))
    )
    const marks = (from: number, to: number) => shapesOf({ from, to }, crowd).filter(({ _tag }) => _tag === "glyph")
    assert.lengthOf(marks(0, 10_000), 1)
    assert.lengthOf(marks(4999, 5005), 4)
    assert.include(textsOf({}, crowd), "b c")
  })

  it("shows how each node sees the selected node", () => {
    const strips = (focus: number | undefined) =>
      shapesOf({ focus }).flatMap((shape) =>
        shape._tag === "rect" && shape.opacity === 0.9 && ["alive", "suspect", "dead"].includes(shape.colour)
          ? [shape.colour]
          : []
      )
    assert.deepStrictEqual(strips(2), ["alive", "suspect", "dead"])
    assert.deepStrictEqual(strips(undefined), [])
  })

  it("dims messages that do not involve the selected node", () => {
    const bright = shapesOf({ focus: 2 }).filter((shape) =>
      shape._tag === "lines" && shape.opacity > 0.3 && shape.colour !== "soft"
    )
      .map((shape) => shape.colour)
    assert.include(bright, "suspect")
    assert.notInclude(bright, "exchange")
  })
})
