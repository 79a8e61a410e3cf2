/**
 * Divides the picture of a timeline into areas. From the top, these are the rows of violations, of faults and of notes,
 * the time axis, and one lane for each node.
 */
import { clamp } from "effect/Number"
import type { Model } from "./model.ts"
import { widthOf } from "./shapes.ts"

/** The visible part of a run, and the size of the drawing. */
export interface View {
  /** Time window in milliseconds. */
  readonly from: number
  readonly to: number
  readonly width: number
  /** Kinds of messages that are hidden. */
  readonly hidden: ReadonlySet<string>
  /** Lane of the "selected node", if there is one. The drawing highlights this node and its messages. */
  readonly focus: number | undefined
}

/** Something that is listed above the lanes: a fault, a note or a violation. */
export interface Item {
  readonly at: number
  readonly end: number
  readonly text: string
}

/** The row of each item, and the number of rows. */
interface Rows {
  readonly rows: ReadonlyArray<number>
  readonly count: number
}

// All lengths are in pixels.
export const rowHeight = 20
export const violationRowHeight = 22
export const noteHeight = 16
const axisHeight = 26
const margins = { top: 6, right: 18, bottom: 8 }
const itemGap = 4
const itemLabelPadding = 22
/** Hatching ends this far outside of the lanes, so that a long invisible span adds no lines to the picture. */
const hatchOverhang = 40

/** The font sizes of a node's name, of its address, and of an address that belongs to no known node. */
export const nameFontSizes = { node: 13, address: 8.5, unknown: 10.5 }

const nameColumnWidth = ({ lanes }: Model): number => {
  const boldFactor = 1.1
  const maxAddressWidth = 100
  const padding = 30
  let widest = 0
  for (const { address, isUnknown, name } of lanes) {
    const nameWidth = isUnknown ? widthOf(name, nameFontSizes.unknown) : widthOf(name, nameFontSizes.node) * boldFactor
    const addressWidth = Math.min(widthOf(address, nameFontSizes.address), maxAddressWidth)
    widest = Math.max(widest, nameWidth, addressWidth)
  }
  return Math.round(clamp(widest + padding, { minimum: 76, maximum: 200 }))
}

/** Returns the height of a lane, and of its part above the line. The labels of actions need space below the line. */
const laneSize = ({ actions, lanes }: Model) => {
  const hasActions = actions.length > 0
  const preferredTotalHeight = 500
  const bounds = { minimum: hasActions ? 48 : 24, maximum: 84 }
  const laneHeight = Math.round(clamp(preferredTotalHeight / Math.max(lanes.length, 1), bounds))
  const hasLowLanes = laneHeight < 34
  if (hasActions) {
    const roomForMarks = 19
    const shareAboveLine = 0.34
    return { laneHeight, hasLowLanes, aboveLine: Math.max(roomForMarks, laneHeight * shareAboveLine) }
  }
  const shareAboveLine = hasLowLanes ? 0.62 : 0.58
  return { laneHeight, hasLowLanes, aboveLine: laneHeight * shareAboveLine }
}

const shorten = (text: string, maxLength: number) => text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text

/**
 * Computes the positions that all parts of the drawing share. `left`, `right`, `top` and `bottom` are the edges of the
 * area of the lanes. `x` converts a time to pixels, and `y` returns the position of the line of a lane.
 */
export const layoutOf = (model: Model, view: View) => {
  const { focus, from, hidden, to, width } = view
  const lanes = model.lanes

  const left = nameColumnWidth(model)
  const right = width - margins.right
  const scale = (right - left) / (to - from)
  const x = (at: number): number => left + (at - from) * scale
  /** Returns the pixels between two times that are inside of the window. If there are none, `width` is at most 0. */
  const visibleSpan = (startTime: number, endTime: number) => {
    const start = Math.max(x(startTime), left)
    const end = Math.min(x(endTime), right)
    return { start, end, width: end - start }
  }

  /** Assigns rows to items, so that their labels do not overlap. Uses at most `maxRows` rows. */
  const assignRows = (
    items: ReadonlyArray<Item>,
    { fontSize, maxRows }: { fontSize: number; maxRows: number }
  ): Rows => {
    const rowEnds: Array<number> = []
    const rows = items.map((item) => {
      const start = Math.max(x(item.at), left)
      // A label that would extend beyond the right edge is moved to the left, so reserve its space from there.
      const labelWidth = Math.min(widthOf(item.text, fontSize) + itemLabelPadding, right - left)
      const begin = Math.min(start, right - labelWidth)
      // Take the first free row, or else a new row, or else the row that ends first.
      let row = rowEnds.findIndex((end) => end <= begin)
      if (row < 0) row = rowEnds.length < maxRows ? rowEnds.length : rowEnds.indexOf(Math.min(...rowEnds))
      rowEnds[row] = Math.max(rowEnds[row] ?? 0, x(item.end) + itemGap, begin + labelWidth)
      return row
    })
    return { rows, count: rowEnds.length }
  }

  const isInWindow = ({ at, end }: Item): boolean => end >= from && at <= to
  const violations = model.violations.map(({ at, invariant }) => ({ at, end: at, text: invariant })).filter(isInWindow)
  const notes = model.notes
    .map(({ at, text }) => ({ at, end: at, text: shorten(text, 48) }))
    .filter(isInWindow)
  const faults = model.faults.map((fault) => ({ ...fault, text: fault.words })).filter(isInWindow)
  const violationRows = assignRows(violations, { fontSize: 11, maxRows: 3 })
  const faultRows = assignRows(faults, { fontSize: 11, maxRows: 7 })
  const noteRows = assignRows(notes, { fontSize: 10.5, maxRows: 3 })
  const violationTop = margins.top
  const faultTop = violationTop + violationRows.count * violationRowHeight
  const noteTop = faultTop + faultRows.count * rowHeight + (faultRows.count > 0 ? itemGap : 0)
  const top = noteTop + noteRows.count * noteHeight + axisHeight
  const { aboveLine, hasLowLanes, laneHeight } = laneSize(model)
  const bottom = top + laneHeight * lanes.length
  const height = bottom + margins.bottom
  const laneTop = (lane: number): number => top + lane * laneHeight
  const y = (lane: number): number => Math.round(laneTop(lane) + aboveLine)
  const opacityOf = (isRelated: boolean): number => focus === undefined || isRelated ? 1 : 0.1
  /** Returns the diagonal lines that fill a rectangle. */
  const hatch = (x0: number, y0: number, x1: number, y1: number, gap: number): Array<number> => {
    const [first, last] = [Math.max(x0, left - hatchOverhang), Math.min(x1, right + hatchOverhang)]
    const height = y1 - y0
    const points: Array<number> = []
    for (let at = Math.floor((first - height) / gap) * gap; at < last; at += gap) {
      const [start, end] = [Math.max(at, first), Math.min(at + height, last)]
      if (start < end) points.push(start, y1 - (start - at), end, y1 - (end - at))
    }
    return points
  }

  return {
    model,
    lanes,
    focus,
    from,
    hidden,
    to,
    width,
    left,
    right,
    top,
    bottom,
    height,
    scale,
    laneHeight,
    hasLowLanes,
    aboveLine,
    violations,
    violationRows,
    violationTop,
    faults,
    faultRows,
    faultTop,
    notes,
    noteRows,
    noteTop,
    x,
    y,
    visibleSpan,
    laneTop,
    opacityOf,
    hatch
  }
}

export type Layout = ReturnType<typeof layoutOf>
