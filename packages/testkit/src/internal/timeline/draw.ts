/**
 * Converts the model of a run (see `model.ts`) into shapes with pixel coordinates. `svg.ts` writes them as SVG.
 *
 * Time runs from left to right. `../../README.md` defines lane and mark. Messages are arrows between the lanes. Faults,
 * notes and violated invariants are listed above the lanes.
 */
import { drawActions } from "./drawActions.ts"
import { drawLifelines, drawMemberStatus, drawNames } from "./drawLanes.ts"
import { drawMarks } from "./drawMarks.ts"
import { drawArrowLabels, drawMessages } from "./drawMessages.ts"
import { type Item, type Layout, layoutOf, noteHeight, rowHeight, type View, violationRowHeight } from "./layout.ts"
import type { Model } from "./model.ts"
import { addLabel, cut, rect, type Shape, widthOf } from "./shapes.ts"

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

/** Shapes with a common clipping rectangle. */
export interface Layer {
  readonly clip: readonly [x: number, y: number, width: number, height: number] | undefined
  readonly shapes: ReadonlyArray<Shape>
}

export interface Drawing {
  readonly layers: ReadonlyArray<Layer>
  readonly height: number
}

// -----------------------------------------------------------------------------
// axis and background
// -----------------------------------------------------------------------------

/** Draws the time axis, and the vertical grid lines that continue its ticks. */
const drawAxis = (layout: Layout): { axis: Array<Shape>; grid: Array<Shape> } => {
  const { bottom, from, left, right, scale, to, top, x } = layout
  const axis: Array<Shape> = []
  const grid: Array<Shape> = []
  // The time between two ticks (`step`) is 1, 2 or 5 times a power of ten, in milliseconds.
  const minTickDistance = 92
  const minStep = minTickDistance / scale
  let step = 10 ** Math.floor(Math.log10(minStep))
  for (const factor of [1, 2, 5, 10]) {
    if (step * factor >= minStep) {
      step *= factor
      break
    }
  }
  // The labels are in seconds, so a step of 100 ms needs one decimal.
  const decimals = Math.min(Math.max(0, 3 - Math.floor(Math.log10(step) + 1e-9)), 6)
  const ticks: Array<number> = []
  const minorTicks: Array<number> = []
  const gridLines: Array<number> = []
  for (let i = Math.max(0, Math.ceil(from / step)); i * step <= to; i++) {
    const at = Math.round(x(i * step)) + 0.5
    if (at < left) continue
    ticks.push(at, top - 7, at, top)
    gridLines.push(at, top, at, bottom)
    // align the last label to the right, so that it is not cut off
    const anchor = at > right - 16 ? "end" : "middle"
    addLabel(axis, `${(i * step / 1000).toFixed(decimals)} s`, anchor === "end" ? right + 16 : at, top - 11, {
      colour: "soft",
      anchor
    })
  }
  for (let i = Math.max(0, Math.ceil(from / step * 5)); i * step / 5 <= to; i++) {
    const at = Math.round(x(i * step / 5)) + 0.5
    if (at < left) continue
    minorTicks.push(at, top - 3, at, top)
  }
  axis.push({ _tag: "lines", colour: "soft", opacity: 0.7, width: 1, points: ticks })
  axis.push({ _tag: "lines", colour: "soft", opacity: 0.4, width: 1, points: minorTicks })
  axis.push({ _tag: "lines", colour: "soft", opacity: 0.7, width: 1, points: [left, top - 0.5, right, top - 0.5] })
  grid.push({ _tag: "lines", colour: "grid", opacity: 1, width: 1, points: gridLines })
  return { axis, grid }
}

/** Combines adjacent lanes into ranges, each given by its first and last lane. */
const laneRanges = (indexes: ReadonlyArray<number>): Array<[number, number]> => {
  const found: Array<[number, number]> = []
  for (const lane of indexes) {
    const last = found[found.length - 1]
    if (last !== undefined && last[1] === lane - 1) last[1] = lane
    else found.push([lane, lane])
  }
  return found
}

/** Draws the stripes of the lanes, the grid, and the areas that faults cover. */
const drawBackground = (layout: Layout, grid: ReadonlyArray<Shape>): Array<Shape> => {
  const { bottom, faults, from, hatch, laneHeight, lanes, laneTop, left, model, right, top, x } = layout
  const shapes: Array<Shape> = []
  for (let lane = 0; lane < lanes.length; lane++) {
    if (lane % 2 === 0) {
      shapes.push(
        rect({ x: left, y: laneTop(lane), width: right - left, height: laneHeight }, { colour: "stripe", opacity: 1 })
      )
    }
  }
  shapes.push(...grid)
  if (model.missing.until > from) {
    const edge = Math.min(x(model.missing.until), right)
    shapes.push({ _tag: "lines", colour: "grid", opacity: 1, width: 1, points: hatch(x(0), top, edge, bottom, 12) })
    if (edge - left > 120) {
      addLabel(shapes, "not recorded", Math.max(x(0), left) + 10, top + 16, { colour: "soft", halo: true })
    }
  }
  const edges: Array<Shape> = []
  for (const { at, colour, end, kind, lanes: concerned } of faults) {
    const [x0, x1] = [x(at), x(end)]
    // a crash gets a lighter colour, because the lane itself already shows that the node is down
    const isCrash = kind === "Crash" || kind === "Kill"
    // a fault that affects all nodes appears only above the lanes
    if (concerned.length > 2 && concerned.length === lanes.length) continue
    const affectsMostLanes = concerned.length > 2 && concerned.length * 2 > lanes.length
    for (const [first, last] of laneRanges(concerned)) {
      const [y0, y1] = [laneTop(first) + 1, laneTop(last) + laneHeight - 1]
      if (end > at) {
        const [visibleFrom, visibleTo] = [Math.max(x0, left - 4), Math.min(x1, right + 4)]
        const alpha = affectsMostLanes ? 0.06 : 0.1
        shapes.push(
          rect(
            { x: visibleFrom, y: y0, width: Math.max(visibleTo - visibleFrom, 1), height: y1 - y0 },
            { colour, opacity: isCrash ? 0.045 : alpha }
          )
        )
        edges.push({
          _tag: "lines",
          colour,
          opacity: isCrash ? 0.25 : 0.55,
          width: 1,
          dash: [4, 3],
          points: [x0, y0, x0, y1, x1, y0, x1, y1]
        })
      } else {
        edges.push({ _tag: "lines", colour, opacity: 0.8, width: 2, dash: [2, 3], points: [x0, y0, x0, y1] })
      }
    }
  }
  shapes.push(...edges)
  return shapes
}

// -----------------------------------------------------------------------------
// above the lanes
// -----------------------------------------------------------------------------

/**
 * Returns the position and the text of an item's label. The label stays visible as long as its item is visible, and
 * ends before the next label in its row.
 */
const placeLabel = (
  { left, right, x }: Layout,
  items: ReadonlyArray<Item>,
  rows: ReadonlyArray<number>,
  index: number,
  size: number
): { readonly at: number; readonly text: string } => {
  const item = items[index]!
  const between = (start: number, end: number) => ({ at: start, text: cut(item.text, size, end - start) })
  const itemStart = x(item.at) + 6
  // If the item has begun before the time window, its label starts at the left edge.
  const visibleStart = Math.max(itemStart, Math.min(left + 6, x(item.end) - 30))
  const nextInRow = items.find((_, other) => other > index && rows[other] === rows[index])
  const isLastInRow = nextInRow === undefined
  if (!isLastInRow) return between(visibleStart, x(nextInRow.at) - 4)

  const end = right + 6
  const width = widthOf(item.text, size)
  const start = Math.max(itemStart, Math.min(visibleStart, end - width - 4))
  if (index > 0) return between(start, end)
  // Nothing precedes the first item, so its label may start further left, where all of it is visible.
  return between(Math.min(start, Math.max(left + 6, right - width)), end)
}

/** Draws the rows of faults and notes. */
const drawFaultsAndNotes = (layout: Layout): Array<Shape> => {
  const { faultRows, faults, faultTop, left, noteRows, notes, noteTop, right, top, x } = layout
  const shapes: Array<Shape> = []
  for (let i = 0; i < faults.length; i++) {
    const { at, colour, end } = faults[i]!
    const [x0, x1] = [x(at), x(end)]
    const { at: start, text } = placeLabel(layout, faults, faultRows.rows, i, 11)
    const line = faultTop + faultRows.rows[i]! * rowHeight
    if (end > at) {
      const [visibleFrom, visibleTo] = [Math.max(x0, left - 6), Math.min(x1, right + 6)]
      shapes.push(
        rect(
          { x: visibleFrom, y: line + 1, width: Math.max(visibleTo - visibleFrom, 2), height: rowHeight - 4 },
          { colour, opacity: 0.18, radius: 3 }
        )
      )
      shapes.push(
        rect({ x: x0 - 1, y: line + 1, width: 3, height: rowHeight - 4 }, { colour, opacity: 0.95, radius: 1 })
      )
    } else {
      shapes.push({ _tag: "glyph", colour, opacity: 1, x: x0, y: line + 9, glyph: "bolt", scale: 1.1 })
    }
    addLabel(shapes, text, start + (end > at ? 0 : 2), line + 13, { colour: "ink", halo: true })
  }
  for (let i = 0; i < notes.length; i++) {
    const at = x(notes[i]!.at)
    const { at: start, text } = placeLabel(layout, notes, noteRows.rows, i, 10.5)
    const line = noteTop + noteRows.rows[i]! * noteHeight
    shapes.push({ _tag: "lines", colour: "note", opacity: 0.7, width: 1, points: [at, line + 2, at, top - 1] })
    shapes.push({
      _tag: "triangles",
      colour: "note",
      opacity: 0.9,
      points: [at, line + 2, at + 6, line + 5, at, line + 8]
    })
    addLabel(shapes, text, Math.max(start + 3, left), line + 10, { colour: "note", size: 10.5, halo: true })
  }
  return shapes
}

/** Draws a flag for each violation, with a line through all lanes. */
const drawViolations = (layout: Layout): Array<Shape> => {
  const { bottom, left, right, top, violationRows, violations, violationTop, x } = layout
  const shapes: Array<Shape> = []
  for (let i = 0; i < violations.length; i++) {
    const at = x(violations[i]!.at)
    const line = violationTop + violationRows.rows[i]! * violationRowHeight
    const text = cut(violations[i]!.text, 11, 320)
    const flagWidth = widthOf(text, 11) * 1.12 + 28
    const start = Math.max(left, Math.min(at - 8, right - flagWidth))
    shapes.push(rect({ x: at - 4, y: top, width: 8, height: bottom - top }, { colour: "violation", opacity: 0.14 }))
    shapes.push({ _tag: "lines", colour: "violation", opacity: 1, width: 2, points: [at, line + 10, at, bottom] })
    shapes.push(
      rect(
        { x: start, y: line, width: flagWidth, height: rowHeight - 1 },
        { colour: "violation", opacity: 1, radius: 4 }
      )
    )
    shapes.push({
      _tag: "glyph",
      colour: "paper",
      opacity: 1,
      x: start + 11,
      y: line + 9.5,
      glyph: "cross",
      scale: 0.8
    })
    addLabel(shapes, text, start + 20, line + 13.5, { colour: "paper", isBold: true })
  }
  return shapes
}

// -----------------------------------------------------------------------------
// draw
// -----------------------------------------------------------------------------

/** Draws a time window of a run. */
export const draw = (model: Model, view: View): Drawing => {
  const layout = layoutOf(model, view)
  const { bottom, height, left, right, top } = layout

  const { axis, grid } = drawAxis(layout)
  const background = drawBackground(layout, grid)
  const { arrowLabels, messages } = drawMessages(layout)
  const lifelines = drawLifelines(layout)
  const memberStatus = drawMemberStatus(layout)

  // Marks and actions take their space first, so that arrows get a label only where space is left.
  const marks = drawMarks(layout)
  const actions = drawActions(layout)
  const arrowTexts = drawArrowLabels(arrowLabels, [...marks.taken, ...actions.taken])

  const plot = [left, top, right - left + 1, bottom - top] as const
  const beside = [left - 8, 0, right - left + 26, height] as const
  const layers: Array<Layer> = [
    { clip: undefined, shapes: axis },
    {
      clip: plot,
      shapes: [
        ...background,
        ...messages,
        ...memberStatus,
        ...lifelines,
        ...marks.shapes,
        ...arrowTexts,
        ...actions.shapes
      ]
    },
    { clip: [0, top, left, bottom - top], shapes: drawNames(layout) },
    { clip: beside, shapes: [...drawFaultsAndNotes(layout), ...drawViolations(layout)] }
  ]
  return { layers, height }
}
