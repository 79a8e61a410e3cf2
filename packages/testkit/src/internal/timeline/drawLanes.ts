/**
 * Draws the content of the lanes of a timeline. `../../README.md` defines lane and mark. All lengths are in pixels.
 */
import type { Layout } from "./layout.ts"
import type { Colour } from "./palette.ts"
import { addLabel, type Box, cut, rect, type Shape, widthOf } from "./shapes.ts"

/** Draws the line of each lane, which shows when the node runs, leaves or is paused. */
export const drawLifelines = (layout: Layout): Array<Shape> => {
  const { hatch, lanes, left, right, x, y } = layout
  const lives: Array<Shape> = []
  for (let i = 0; i < lanes.length; i++) {
    const lane = lanes[i]!
    const at = y(i)
    lives.push({ _tag: "lines", colour: "soft", opacity: 0.3, width: 1, dash: [1, 4], points: [left, at, right, at] })
    for (const life of lane.lives) {
      const [x0, x1, x2] = [Math.max(x(life.from), left), Math.min(x(life.leaves), right), Math.min(x(life.to), right)]
      if (x1 > x0) lives.push({ _tag: "lines", colour: "lane", opacity: 1, width: 2, points: [x0, at, x1, at] })
      if (x2 > Math.max(x1, left)) {
        lives.push({
          _tag: "lines",
          colour: "left",
          opacity: 1,
          width: 2,
          dash: [5, 3],
          points: [Math.max(x1, left), at, x2, at]
        })
      }
    }
    for (const [start, end] of lane.pauses) {
      const [x0, x1] = [Math.max(x(start), left), Math.min(x(end), right)]
      if (x1 <= x0) continue
      lives.push(rect({ x: x0, y: at - 5, width: x1 - x0, height: 10 }, { colour: "paper", opacity: 1 }))
      lives.push(rect({ x: x0, y: at - 5, width: x1 - x0, height: 10 }, { colour: "faultPause", opacity: 0.22 }))
      lives.push({
        _tag: "lines",
        colour: "faultPause",
        opacity: 0.9,
        width: 1.2,
        points: hatch(x0, at - 5, x1, at + 5, 6)
      })
    }
  }
  return lives
}

interface Strip {
  readonly colour: Colour
  readonly height: number
}

/**
 * Draws a coloured strip in each lane. The colour shows whether the lane's node sees the selected node as alive,
 * suspected, dead or left.
 */
export const drawMemberStatus = (layout: Layout): Array<Shape> => {
  const { focus, laneHeight, lanes, left, model, right, x, y } = layout
  if (focus === undefined) return []
  const shapes: Array<Shape> = []
  const strips: { readonly [change: string]: Strip } = {
    Joined: { colour: "alive", height: 4 },
    Refuted: { colour: "alive", height: 4 },
    Updated: { colour: "alive", height: 4 },
    Suspected: { colour: "suspect", height: 6 },
    Died: { colour: "dead", height: 8 },
    Left: { colour: "left", height: 3 }
  }
  const open: Array<{ readonly at: number; readonly strip: Strip } | undefined> = []
  const close = (lane: number, end: number): void => {
    const last = open[lane]
    open[lane] = undefined
    if (last === undefined) return
    const [x0, x1] = [Math.max(x(last.at), left), Math.min(x(end), right)]
    if (x1 <= x0) return
    const heightScale = Math.min(1, laneHeight * (1 - 0.6) / 14)
    const height = Math.max(2, last.strip.height * heightScale)
    shapes.push(
      rect({ x: x0, y: y(lane) + 4, width: Math.max(x1 - x0, 1), height }, { colour: last.strip.colour, opacity: 0.9 })
    )
  }
  for (const mark of model.marks) {
    const { isProcessEvent, kind } = model.looks[mark.look]!
    if (isProcessEvent) {
      // End the strip when the lane's process crashes or starts, because a new process does not know the selected
      // node yet.
      if (kind === "Crashed" || kind === "Started") close(mark.lane, mark.at)
    } else if (mark.member === focus && mark.lane !== focus) {
      const strip = strips[kind]
      if (strip !== undefined || kind === "Reaped") close(mark.lane, mark.at)
      if (strip !== undefined) open[mark.lane] = { at: mark.at, strip }
    }
  }
  for (let lane = 0; lane < lanes.length; lane++) {
    const life = lanes[lane]!.lives[lanes[lane]!.lives.length - 1]
    close(lane, life === undefined ? model.end : life.to)
  }
  return shapes
}

/** Shapes, and the space that the labels of arrows must leave free for them. */
interface Drawn {
  readonly shapes: ReadonlyArray<Shape>
  readonly taken: ReadonlyArray<Box>
}

/** Adjacent marks of a lane, which are drawn together. */
interface MarkGroup {
  readonly x0: number
  x1: number
  /** Indexes in `Model.marks`. */
  readonly indexes: Array<number>
  /** Indexes in `Model.looks`, without repetitions. */
  readonly looks: Array<number>
}

/** Returns the groups of each lane: either those of the events of its process, or those of its view of the members. */
const groupMarks = ({ lanes, left, model, right, x }: Layout, isProcessEvent: boolean): Array<Array<MarkGroup>> => {
  const groups: Array<Array<MarkGroup>> = lanes.map(() => [])
  for (let i = 0; i < model.marks.length; i++) {
    const mark = model.marks[i]!
    const look = model.looks[mark.look]!
    if (look.isProcessEvent !== isProcessEvent) continue
    const at = x(mark.at)
    if (at < left - 12 || at > right + 12) continue
    const row = groups[mark.lane]!
    const last = row[row.length - 1]
    // `reach` is the x coordinate from which a new mark does not overlap with the previous group of marks.
    const reach = last === undefined ? 0 : last.x0 + 10 + 11 * (Math.min(last.looks.length, 3) - 1)
    const isClose = last !== undefined && at - last.x1 < 10 && at - last.x0 < 26
    if (last !== undefined && (at < reach || isClose)) {
      last.x1 = at
      last.indexes.push(i)
      if (!last.looks.includes(mark.look)) last.looks.push(mark.look)
    } else row.push({ x0: at, x1: at, indexes: [i], looks: [mark.look] })
  }
  return groups
}

/** Draws the symbols and the label of a group. `next` is the x coordinate at which the next group begins. */
const drawMarkGroup = (layout: Layout, lane: number, group: MarkGroup, next: number): Drawn => {
  const { focus, laneHeight, model, opacityOf, right, y } = layout
  const { isProcessEvent } = model.looks[group.looks[0]!]!
  const marks: Array<Shape> = []
  const taken: Array<Box> = []
  const isRelated = focus === undefined || lane === focus || group.indexes.some((i) => model.marks[i]!.member === focus)
  // Put the most important symbols (those with the highest weight) first.
  const looks = group.looks.sort((one, other) => model.looks[other]!.weight - model.looks[one]!.weight)
  const opacity = opacityOf(isRelated)
  const aboveLane = laneHeight < 34 ? { size: 0.82, offset: 8 } : { size: 0.95, offset: 11 }
  const size = isProcessEvent ? 1.15 : aboveLane.size
  const at = isProcessEvent ? y(lane) : y(lane) - aboveLane.offset
  // `pen` is the x coordinate of the next symbol or label.
  let pen = isProcessEvent ? group.x1 : group.x0
  const begin = pen
  for (const look of looks.slice(0, isProcessEvent ? 1 : 3)) {
    const { colour, glyph } = model.looks[look]!
    // draw a background behind the mark, so that it is visible among arrows
    const half = 5.6 * size
    if (isProcessEvent) {
      marks.push(
        rect(
          { x: pen - half, y: at - half, width: half * 2, height: half * 2 },
          { colour: "paper", opacity: opacity * 0.9, radius: half }
        )
      )
    }
    marks.push({ _tag: "glyph", colour, opacity, x: pen, y: at, glyph, scale: size })
    pen += 11 * size
  }

  const names: Array<string> = []
  for (const i of group.indexes) {
    const name = model.marks[i]!.label
    if (name !== "" && !names.includes(name)) names.push(name)
  }
  const room = next - pen - 2
  const listed = isProcessEvent ? names.slice(-1).join("") : names.join(" ")
  const counted = group.indexes.length > 1 ? `×${group.indexes.length}` : ""
  // label the marks with the names of the members, or with the number of marks if there is not enough space
  const fits = widthOf(listed, 10) <= Math.min(room, 150) && looks.length === 1
  const shortText = widthOf(counted, 10) <= room ? counted : ""
  const text = fits ? listed : shortText
  if (text !== "") {
    const colour = model.looks[looks[0]!]!.colour
    const width = widthOf(text, 10)
    // move a label to the left of its mark if it would be cut off at the right edge
    if (pen + width > right) pen = begin - width - 8
    addLabel(marks, text, pen - 2, at + (isProcessEvent ? 13 : 3.5), {
      colour,
      opacity,
      size: 10,
      halo: true,
      isBold: looks.length === 1
    })
    taken.push({ x: pen - 2, y: at - 6, width, height: 12 })
  }
  taken.push({ x: begin - 6, y: at - 6, width: 12, height: 12 })
  return { shapes: marks, taken }
}

/** Draws the marks, and combines adjacent marks of a lane. */
export const drawMarks = (layout: Layout): Drawn => {
  const drawLane = (groups: ReadonlyArray<MarkGroup>, lane: number) =>
    groups.map((group, index) => drawMarkGroup(layout, lane, group, groups[index + 1]?.x0 ?? layout.right + 40))
  const all = [false, true].flatMap((isProcessEvent) => groupMarks(layout, isProcessEvent).flatMap(drawLane))
  return { shapes: all.flatMap(({ shapes }) => shapes), taken: all.flatMap(({ taken }) => taken) }
}

/** Draws the actions of the application: a mark on the line, and a label below it. */
export const drawActions = (layout: Layout): Drawn => {
  const taken: Array<Box> = []
  const { aboveLine, focus, from, laneHeight, lanes, left, model, right, to, x, y } = layout
  const symbols: Array<Shape> = []
  const labels: Array<Shape> = []
  const labelTop = focus === undefined ? 8 : 13
  const labelRows = Math.max(1, Math.floor((laneHeight - aboveLine - labelTop) / 17))
  // For each lane, the groups of actions that share a symbol. A group holds indexes in `model.actions`.
  const groups: Array<Array<Array<number>>> = lanes.map(() => [])
  for (let i = 0; i < model.actions.length; i++) {
    const { at, colour, end, lane } = model.actions[i]!
    if (end < from || at > to) continue
    const [x0, x1] = [Math.max(x(at), left), Math.min(x(end), right)]
    if (x1 > x0 + 6) {
      symbols.push(rect({ x: x0, y: y(lane) - 3, width: x1 - x0, height: 6 }, { colour, opacity: 0.35, radius: 3 }))
    }
    const last = groups[lane]!.at(-1)
    const overlapsLastGroup = last !== undefined && x0 - Math.max(x(model.actions[last[0]!]!.at), left) < 11
    if (overlapsLastGroup) last.push(i)
    else groups[lane]!.push([i])
  }
  for (let lane = 0; lane < lanes.length; lane++) {
    // the latest actions get their labels first, because they are closest to the failure
    // `limits` has the x coordinate up to which each row of labels is still free.
    const limits = new Array<number>(labelRows).fill(right)
    for (const indexes of groups[lane]!.reverse()) {
      const actions = indexes.map((i) => model.actions[i]!)
      // Actions that are too close together share one symbol and one label. The group shows, in this order of
      // preference: a failed action, an action of the kind `Move` or `Timer`, or its last action. Without the second
      // rule, a `Move` or `Timer` would never be shown, because a commit always follows it at once, and becomes the
      // last action.
      const { colour, glyph, text } = actions.find(({ colour }) => colour === "violation") ??
        actions.find(({ kind }) => kind === "Move" || kind === "Timer") ?? actions.at(-1)!
      const at = Math.max(x(actions[0]!.at), left)
      symbols.push(
        rect({ x: at - 6, y: y(lane) - 6, width: 12, height: 12 }, { colour: "paper", opacity: 1, radius: 3 })
      )
      symbols.push({ _tag: "glyph", colour, opacity: 1, x: at, y: y(lane), glyph, scale: 1.05 })
      const more = indexes.length > 1 ? ` +${indexes.length - 1}` : ""
      const fullWidth = Math.min(widthOf(text + more, 11) + 10, 380, right - left)
      const startIn = (limit: number): number => Math.max(left, Math.min(at - 6, limit - fullWidth))
      // Take the first row that has room for the whole label, or else the row with the most room.
      let row = limits.findIndex((limit) => limit >= at + 6 && limit - startIn(limit) >= fullWidth)
      if (row < 0) row = limits.indexOf(Math.max(...limits))
      const start = startIn(limits[row]!)
      const room = Math.min(fullWidth, limits[row]! - start)
      if (limits[row]! < at + 6 || room < 40) continue
      limits[row] = start - 4
      const box = { x: start, y: y(lane) + labelTop + row * 17, width: room, height: 15 }
      if (row > 0) symbols.push({ _tag: "lines", colour, opacity: 0.6, width: 1, points: [at, y(lane) + 6, at, box.y] })
      labels.push(
        rect(box, { colour: "paper", opacity: 0.92, radius: 3 }),
        rect(box, { colour, opacity: 0.12, radius: 3 })
      )
      addLabel(labels, cut(text, 11, room - 9.9 - widthOf(more, 11)) + more, start + 5, box.y + 11.5, { colour })
      taken.push(box)
    }
  }
  return { shapes: [...symbols, ...labels], taken }
}

/** Draws the name and the address of each node, to the left of its lane. */
export const drawNames = (layout: Layout): Array<Shape> => {
  const { bottom, focus, laneHeight, lanes, left, top, y } = layout
  const names: Array<Shape> = [
    rect({ x: 0, y: top, width: left, height: bottom - top }, { colour: "paper", opacity: 1 })
  ]
  for (let i = 0; i < lanes.length; i++) {
    const lane = lanes[i]!
    const at = y(i)
    const isFocus = focus === i
    const size = lane.isUnknown ? 10.5 : 13
    const text = cut(lane.name, size, (left - 26) / (lane.isUnknown ? 1 : 1.12))
    if (isFocus) {
      names.push(rect({ x: 4, y: at - 11, width: left - 10, height: 22 }, { colour: "ping", opacity: 0.2, radius: 6 }))
    }
    const hasAddress = laneHeight >= 40 && !lane.isUnknown
    addLabel(names, text, left - 14, at + 4.5, {
      colour: lane.isUnknown ? "soft" : "ink",
      size,
      anchor: "end",
      isBold: !lane.isUnknown,
      opacity: focus === undefined || isFocus ? 1 : 0.55
    })
    if (hasAddress) {
      addLabel(names, cut(lane.address, 8.5, left - 12), left - 14, at + 15, {
        colour: "soft",
        size: 8.5,
        anchor: "end"
      })
    }
  }
  names.push({ _tag: "lines", colour: "grid", opacity: 1, width: 1, points: [left - 0.5, top, left - 0.5, bottom] })
  return names
}
