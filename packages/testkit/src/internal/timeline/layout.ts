/**
 * Divides the picture of a timeline into areas. From the top, these are the rows of violations, of faults and of notes,
 * the time axis, and one lane for each node.
 */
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

/** The height of a row of faults or violations, in pixels. */
export const rowHeight = 20

/**
 * Computes the positions that all parts of the drawing share. `left`, `right`, `top` and `bottom` are the edges of the
 * area of the lanes. `x` converts a time to pixels, and `y` returns the position of the line of a lane.
 */
export const layoutOf = (model: Model, view: View) => {
  const { focus, from, hidden, to, width } = view
  const lanes = model.lanes

  let widestName = 0
  for (const lane of lanes) {
    widestName = Math.max(widestName, lane.isUnknown ? widthOf(lane.name, 10.5) : widthOf(lane.name, 13) * 1.1)
    widestName = Math.max(widestName, Math.min(widthOf(lane.address, 8.5), 100))
  }
  const left = Math.round(Math.min(Math.max(widestName + 30, 76), 200))
  const right = width - 18
  const scale = (right - left) / (to - from)
  const x = (at: number): number => left + (at - from) * scale

  /** Assigns rows to items, so that their labels do not overlap. Uses at most `maxRows` rows. */
  const assignRows = (items: ReadonlyArray<Item>, fontSize: number, maxRows: number): Rows => {
    const rowEnds: Array<number> = []
    const rows = items.map((item) => {
      const start = Math.max(x(item.at), left)
      // A label that would extend beyond the right edge is moved to the left, so reserve its space from there.
      const labelWidth = Math.min(widthOf(item.text, fontSize) + 22, right - left)
      const begin = Math.min(start, right - labelWidth)
      // Take the first free row, or else a new row, or else the row that ends first.
      let row = rowEnds.findIndex((end) => end <= begin)
      if (row < 0) row = rowEnds.length < maxRows ? rowEnds.length : rowEnds.indexOf(Math.min(...rowEnds))
      rowEnds[row] = Math.max(rowEnds[row] ?? 0, x(item.end) + 4, begin + labelWidth)
      return row
    })
    return { rows, count: rowEnds.length }
  }

  const isInWindow = ({ at, end }: Item): boolean => end >= from && at <= to
  const violations = model.violations.map(({ at, invariant }) => ({ at, end: at, text: invariant })).filter(isInWindow)
  const notes = model.notes
    .map(({ at, text }) => ({ at, end: at, text: text.length > 48 ? `${text.slice(0, 47)}…` : text }))
    .filter(isInWindow)
  const faults = model.faults.map((fault) => ({ ...fault, text: fault.words })).filter(isInWindow)
  const violationRows = assignRows(violations, 11, 3)
  const faultRows = assignRows(faults, 11, 7)
  const noteRows = assignRows(notes, 10.5, 3)
  const violationTop = 6
  const faultTop = violationTop + violationRows.count * (rowHeight + 2)
  const noteTop = faultTop + faultRows.count * rowHeight + (faultRows.count > 0 ? 4 : 0)
  const axisTop = noteTop + noteRows.count * 16 + 2
  const top = axisTop + 24
  const bottomMargin = 8
  // the labels of actions need space below the line of a lane
  const hasActions = model.actions.length > 0
  const laneHeight = Math.round(Math.min(Math.max(500 / Math.max(lanes.length, 1), hasActions ? 48 : 24), 84))
  const shareAboveLine = laneHeight < 34 ? 0.62 : 0.58
  const aboveLine = hasActions ? Math.max(19, laneHeight * 0.34) : laneHeight * shareAboveLine
  const bottom = top + laneHeight * lanes.length
  const height = bottom + bottomMargin
  const laneTop = (lane: number): number => top + lane * laneHeight
  const y = (lane: number): number => Math.round(laneTop(lane) + aboveLine)
  const opacityOf = (isRelated: boolean): number => focus === undefined || isRelated ? 1 : 0.1
  /** Returns the diagonal lines that fill a rectangle. */
  const hatch = (x0: number, y0: number, x1: number, y1: number, gap: number): Array<number> => {
    const [first, last] = [Math.max(x0, left - 40), Math.min(x1, right + 40)]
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
    laneTop,
    opacityOf,
    hatch
  }
}

export type Layout = ReturnType<typeof layoutOf>
