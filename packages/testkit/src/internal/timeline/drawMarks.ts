/**
 * Draws the marks of a timeline. All lengths are in pixels. `../../README.md` defines lane and mark.
 *
 * An event of a node's process, such as a crash, is on the line of its lane. An event in the node's view of the members,
 * such as a suspicion, is above that line. Marks that would overlap form a group, which has one label.
 */
import type { Layout } from "./layout.ts"
import { addLabel, type Box, type Drawn, rect, type Shape, square, symbolPitch, symbolSize, widthOf } from "./shapes.ts"

interface MarkGroup {
  readonly firstX: number
  lastX: number
  /** Indexes in `Model.marks`. */
  readonly indexes: Array<number>
  /** Indexes in `Model.looks`, without repetitions. */
  readonly looks: Array<number>
}

const maxSymbols = 3
const minMarkDistance = 10
/** A dense series of marks is divided into groups of this width, so that its duration stays visible. */
const maxGroupWidth = 26

const joinsGroup = (markX: number, { firstX, lastX, looks }: MarkGroup): boolean => {
  const lastSymbolX = firstX + symbolPitch * (Math.min(looks.length, maxSymbols) - 1)
  const overlapsSymbols = markX < lastSymbolX + minMarkDistance
  const continuesSeries = markX - lastX < minMarkDistance && markX - firstX < maxGroupWidth
  return overlapsSymbols || continuesSeries
}

/** Returns the groups of each lane: either those of the events of its process, or those of its view of the members. */
const groupMarks = ({ lanes, left, model, right, x }: Layout, kind: "Process" | "Members"): Array<Array<MarkGroup>> => {
  const groupsByLane: Array<Array<MarkGroup>> = lanes.map(() => [])
  for (const [index, mark] of model.marks.entries()) {
    const kindOfMark = model.looks[mark.look]!.isProcessEvent ? "Process" : "Members"
    const markX = x(mark.at)
    const isVisible = markX >= left - symbolSize && markX <= right + symbolSize
    if (kindOfMark !== kind || !isVisible) continue

    const groups = groupsByLane[mark.lane]!
    const last = groups.at(-1)
    if (last !== undefined && joinsGroup(markX, last)) {
      last.lastX = markX
      last.indexes.push(index)
      if (!last.looks.includes(mark.look)) last.looks.push(mark.look)
    } else {
      groups.push({ firstX: markX, lastX: markX, indexes: [index], looks: [mark.look] })
    }
  }
  return groupsByLane
}

/** How a group is drawn. `baseline` is the distance of its label below the middle of its symbols. */
const styles = {
  process: { scale: 1.15, aboveLine: 0, baseline: 13, maxSymbols: 1 },
  members: { scale: 0.95, aboveLine: 11, baseline: 3.5, maxSymbols },
  membersInLowLane: { scale: 0.82, aboveLine: 8, baseline: 3.5, maxSymbols }
}
const backgroundRadius = 5.6

const label = {
  fontSize: 10,
  maxWidth: 150,
  /** The label begins this far before the middle of the place that a further symbol would take. */
  inset: 2,
  /** The distance to the middle of the first symbol, if the label is on its left. */
  distanceOnLeft: 10,
  /** The least distance to the middle of the next group's first symbol. */
  distanceToNext: 4
}

/** Returns the names in the marks of a group, or else the number of its marks. The text is empty if neither fits. */
const labelText = ({ model }: Layout, { indexes, looks }: MarkGroup, room: number): string => {
  const names = [...new Set(indexes.map((index) => model.marks[index]!.label))].filter((name) => name !== "")
  const shownNames = model.looks[looks[0]!]!.isProcessEvent ? names.slice(-1) : names
  const list = shownNames.join(" ")
  // Beside several symbols, a reader could not tell which name belongs to which one.
  if (looks.length === 1 && widthOf(list, label.fontSize) <= Math.min(room, label.maxWidth)) return list
  const count = `×${indexes.length}`
  return indexes.length > 1 && widthOf(count, label.fontSize) <= room ? count : ""
}

const drawGroup = (layout: Layout, lane: number, group: MarkGroup, nextGroupX: number): Drawn => {
  const { focus, hasLowLanes, model, opacityOf, right, y } = layout
  // The most important symbols come first.
  const looks = group.looks.map((index) => model.looks[index]!).sort((one, other) => other.weight - one.weight)
  const { colour, isProcessEvent } = looks[0]!
  const styleOfMembers = hasLowLanes ? styles.membersInLowLane : styles.members
  const style = isProcessEvent ? styles.process : styleOfMembers
  const opacity = opacityOf(lane === focus || group.indexes.some((index) => model.marks[index]!.member === focus))
  const startX = isProcessEvent ? group.lastX : group.firstX
  const middleY = y(lane) - style.aboveLine

  const shapes: Array<Shape> = []
  const taken: Array<Box> = [square(startX, middleY, symbolSize)]
  if (isProcessEvent) {
    // The background keeps the symbol visible among the arrows.
    const radius = backgroundRadius * style.scale
    shapes.push(rect(square(startX, middleY, 2 * radius), { colour: "paper", opacity: opacity * 0.9, radius }))
  }
  let nextX = startX
  for (const { colour, glyph } of looks.slice(0, style.maxSymbols)) {
    shapes.push({ _tag: "glyph", colour, opacity, x: nextX, y: middleY, glyph, scale: style.scale })
    nextX += symbolPitch * style.scale
  }

  const afterSymbols = nextX - label.inset
  const text = labelText(layout, group, nextGroupX - label.distanceToNext - afterSymbols)
  if (text.length > 0) {
    const width = widthOf(text, label.fontSize)
    const wouldBeCutOff = nextX + width > right
    const labelX = wouldBeCutOff ? startX - label.distanceOnLeft - width : afterSymbols
    const font = { colour, opacity, size: label.fontSize, halo: true, isBold: looks.length === 1 }
    addLabel(shapes, text, labelX, middleY + style.baseline, font)
    taken.push({ x: labelX, y: middleY - symbolSize / 2, width, height: symbolSize })
  }
  return { shapes, taken }
}

/** The last label of a lane can be this much wider than the rest of the lane, because it can move to the left. */
const extraRoomAtEnd = 40

export const drawMarks = (layout: Layout): Drawn => {
  const drawLane = (groups: ReadonlyArray<MarkGroup>, lane: number) =>
    groups.map((group, index) => {
      const nextGroupX = groups[index + 1]?.firstX ?? layout.right + extraRoomAtEnd
      return drawGroup(layout, lane, group, nextGroupX)
    })
  const all = [...groupMarks(layout, "Members").flatMap(drawLane), ...groupMarks(layout, "Process").flatMap(drawLane)]
  return { shapes: all.flatMap(({ shapes }) => shapes), taken: all.flatMap(({ taken }) => taken) }
}
