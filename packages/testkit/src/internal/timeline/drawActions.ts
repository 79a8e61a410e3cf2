/**
 * Draws the actions of the application: a symbol on the line of a lane, and a label in one of the rows below it. All
 * lengths are in pixels. `../../README.md` defines lane and mark.
 */
import type { Layout } from "./layout.ts"
import type { Model } from "./model.ts"
import {
  addLabel,
  type Box,
  cut,
  type Drawn,
  rect,
  type Shape,
  square,
  symbolPitch,
  symbolSize,
  widthOf
} from "./shapes.ts"

type Action = Model["actions"][number]

/** Actions that are so close together that they share one symbol and one label. */
interface ActionGroup {
  readonly x: number
  readonly actions: Array<Action>
}

const label = { fontSize: 11, height: 15, baseline: 11.5, padding: 5, gap: 4, minWidth: 40, maxWidth: 380 }
const labelRowHeight = 17
/** The distance of the first row below the line. If a node is selected, the strip of its status needs room there. */
const firstRowOffsets = { withoutStrip: 8, withStrip: 13 }
/** Keeps a rounding error from shortening a text that fits exactly. */
const widthTolerance = 0.1
const barHeight = 6
const radius = 3
const halfSymbol = symbolSize / 2

/** Draws a bar for the duration of an action, unless its symbol would hide the bar. */
const drawDuration = ({ visibleSpan, y }: Layout, { at, colour, end, lane }: Action): Array<Shape> => {
  const { start, width } = visibleSpan(at, end)
  if (width <= halfSymbol) return []
  return [rect({ x: start, y: y(lane) - barHeight / 2, width, height: barHeight }, { colour, opacity: 0.35, radius })]
}

/** Returns the groups of each lane. */
const groupActions = ({ lanes, visibleSpan }: Layout, actions: ReadonlyArray<Action>): Array<Array<ActionGroup>> => {
  const groupsByLane: Array<Array<ActionGroup>> = lanes.map(() => [])
  for (const action of actions) {
    const { start } = visibleSpan(action.at, action.end)
    const groups = groupsByLane[action.lane]!
    const last = groups.at(-1)
    if (last !== undefined && start - last.x < symbolPitch) last.actions.push(action)
    else groups.push({ x: start, actions: [action] })
  }
  return groupsByLane
}

/**
 * Returns the action that stands for a group. A `Move` or a `Timer` is preferred to the last action, because a commit
 * always follows it at once, and would hide it.
 */
const shownAction = ({ actions }: ActionGroup): Action => {
  const failed = actions.find(({ colour }) => colour === "violation")
  const moveOrTimer = actions.find(({ kind }) => kind === "Move" || kind === "Timer")
  return failed ?? moveOrTimer ?? actions.at(-1)!
}

/**
 * Returns the first row that has room for a whole label, or else the row with the most room. Returns `undefined` if no
 * row has enough room below the symbol.
 *
 * @param freeUpTo for each row, the x coordinate up to which it is free
 */
const findRoom = ({ left }: Layout, freeUpTo: ReadonlyArray<number>, symbolX: number, fullWidth: number) => {
  const places = freeUpTo.map((limit, row) => {
    const start = Math.max(left, Math.min(symbolX - halfSymbol, limit - fullWidth))
    return { row, start, width: Math.min(fullWidth, limit - start), isBelowSymbol: limit >= symbolX + halfSymbol }
  })
  const withMostRoom = places[freeUpTo.indexOf(Math.max(...freeUpTo))]!
  const place = places.find(({ isBelowSymbol, width }) => isBelowSymbol && width === fullWidth) ?? withMostRoom
  return place.isBelowSymbol && place.width >= label.minWidth ? place : undefined
}

export const drawActions = (layout: Layout): Drawn => {
  const { aboveLine, focus, from, laneHeight, left, model, right, to, y } = layout
  const firstRowOffset = focus === undefined ? firstRowOffsets.withoutStrip : firstRowOffsets.withStrip
  const rowCount = Math.max(1, Math.floor((laneHeight - aboveLine - firstRowOffset) / labelRowHeight))
  const visible = model.actions.filter(({ at, end }) => end >= from && at <= to)

  const symbols = visible.flatMap((action) => drawDuration(layout, action))
  const labels: Array<Shape> = []
  const taken: Array<Box> = []
  for (const [lane, groups] of groupActions(layout, visible).entries()) {
    const lineY = y(lane)
    const freeUpTo = new Array<number>(rowCount).fill(right)
    // The latest actions get their labels first, because they are closest to the failure.
    for (const group of groups.toReversed()) {
      const { colour, glyph, text } = shownAction(group)
      symbols.push(
        rect(square(group.x, lineY, symbolSize), { colour: "paper", opacity: 1, radius }),
        { _tag: "glyph", colour, opacity: 1, x: group.x, y: lineY, glyph, scale: 1.05 }
      )

      const suffix = group.actions.length > 1 ? ` +${group.actions.length - 1}` : ""
      const paddedWidth = widthOf(text + suffix, label.fontSize) + 2 * label.padding
      const place = findRoom(layout, freeUpTo, group.x, Math.min(paddedWidth, label.maxWidth, right - left))
      if (place === undefined) continue
      const { row, start, width } = place
      freeUpTo[row] = start - label.gap

      const box = { x: start, y: lineY + firstRowOffset + row * labelRowHeight, width, height: label.height }
      taken.push(box)
      if (row > 0) {
        const lineToLabel = [group.x, lineY + halfSymbol, group.x, box.y]
        symbols.push({ _tag: "lines", colour, opacity: 0.6, width: 1, points: lineToLabel })
      }
      labels.push(rect(box, { colour: "paper", opacity: 0.92, radius }), rect(box, { colour, opacity: 0.12, radius }))
      const textRoom = width - 2 * label.padding + widthTolerance - widthOf(suffix, label.fontSize)
      const shownText = cut(text, label.fontSize, textRoom) + suffix
      addLabel(labels, shownText, start + label.padding, box.y + label.baseline, { colour, size: label.fontSize })
    }
  }
  return { shapes: [...symbols, ...labels], taken }
}
