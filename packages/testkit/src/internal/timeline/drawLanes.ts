/** Draws the line, the status strip and the name of each lane. All lengths are in pixels. `../../README.md` defines lane and mark. */
import { type Layout, nameFontSizes } from "./layout.ts"
import type { Colour } from "./palette.ts"
import { addLabel, cut, rect, type Shape } from "./shapes.ts"

const pauseHeight = 10
const pauseHatchGap = 6

/** Draws the line of each lane, which shows when the node runs, leaves or is paused. */
export const drawLifelines = ({ hatch, lanes, left, right, visibleSpan, y }: Layout): Array<Shape> => {
  const shapes: Array<Shape> = []
  for (const [index, lane] of lanes.entries()) {
    const lineY = y(index)
    const line = (start: number, end: number) => [start, lineY, end, lineY]
    shapes.push({ _tag: "lines", colour: "soft", opacity: 0.3, width: 1, dash: [1, 4], points: line(left, right) })

    for (const life of lane.lives) {
      const running = visibleSpan(life.from, life.leaves)
      if (running.width > 0) {
        shapes.push({ _tag: "lines", colour: "lane", opacity: 1, width: 2, points: line(running.start, running.end) })
      }
      const leaving = visibleSpan(life.leaves, life.to)
      if (leaving.width > 0) {
        const points = line(leaving.start, leaving.end)
        shapes.push({ _tag: "lines", colour: "left", opacity: 1, width: 2, dash: [5, 3], points })
      }
    }

    for (const [from, to] of lane.pauses) {
      const { end, start, width } = visibleSpan(from, to)
      if (width <= 0) continue
      const box = { x: start, y: lineY - pauseHeight / 2, width, height: pauseHeight }
      const points = hatch(start, box.y, end, box.y + box.height, pauseHatchGap)
      shapes.push(
        rect(box, { colour: "paper", opacity: 1 }),
        rect(box, { colour: "faultPause", opacity: 0.22 }),
        { _tag: "lines", colour: "faultPause", opacity: 0.9, width: 1.2, points }
      )
    }
  }
  return shapes
}

interface Strip {
  readonly colour: Colour
  readonly height: number
}

/** The strip that begins with each event of a member. */
const strips: { readonly [event: string]: Strip } = {
  Joined: { colour: "alive", height: 4 },
  Refuted: { colour: "alive", height: 4 },
  Updated: { colour: "alive", height: 4 },
  Suspected: { colour: "suspect", height: 6 },
  Died: { colour: "dead", height: 8 },
  Left: { colour: "left", height: 3 }
}
const stripBelowLine = 4
const minStripHeight = 2
/** In a lower lane, the strips shrink, so that they do not reach into the next lane. */
const laneHeightForFullStrips = 35

/**
 * Draws a coloured strip in each lane. The colour shows whether the lane's node sees the selected node as alive,
 * suspected, dead or left.
 */
export const drawMemberStatus = ({ focus, laneHeight, lanes, model, visibleSpan, y }: Layout): Array<Shape> => {
  if (focus === undefined) return []
  const shapes: Array<Shape> = []
  const heightScale = Math.min(1, laneHeight / laneHeightForFullStrips)
  const openStrips = new Map<number, Strip & { readonly since: number }>()

  const closeStrip = (lane: number, time: number): void => {
    const strip = openStrips.get(lane)
    if (strip === undefined) return
    openStrips.delete(lane)
    const { start, width } = visibleSpan(strip.since, time)
    if (width <= 0) return
    const height = Math.max(minStripHeight, strip.height * heightScale)
    const box = { x: start, y: y(lane) + stripBelowLine, width: Math.max(width, 1), height }
    shapes.push(rect(box, { colour: strip.colour, opacity: 0.9 }))
  }

  for (const mark of model.marks) {
    const { isProcessEvent, kind } = model.looks[mark.look]!
    if (isProcessEvent) {
      // End the strip when the lane's process crashes or starts, because a new process does not know the selected
      // node yet.
      if (kind === "Crashed" || kind === "Started") closeStrip(mark.lane, mark.at)
    } else if (mark.member === focus && mark.lane !== focus) {
      const strip = strips[kind]
      if (strip !== undefined || kind === "Reaped") closeStrip(mark.lane, mark.at)
      if (strip !== undefined) openStrips.set(mark.lane, { ...strip, since: mark.at })
    }
  }
  for (const [index, lane] of lanes.entries()) closeStrip(index, lane.lives.at(-1)?.to ?? model.end)
  return shapes
}

const minLaneHeightForAddress = 40
/** Bold text is wider than `widthOf` estimates, by this factor. */
const boldWidthFactor = 1.12
const nameMargin = { left: 12, right: 14 }
/** The distance of each text's baseline below the line of its lane. */
const baselines = { name: 4.5, address: 15 }
/** The background of the selected node's name. */
const highlight = { marginLeft: 4, marginRight: 6, height: 22 }

/** Draws the name and the address of each node, to the left of its lane. */
export const drawNames = ({ bottom, focus, laneHeight, lanes, left, top, y }: Layout): Array<Shape> => {
  const shapes = [rect({ x: 0, y: top, width: left, height: bottom - top }, { colour: "paper", opacity: 1 })]
  const textEnd = left - nameMargin.right
  const nameRoom = textEnd - nameMargin.left

  for (const [index, lane] of lanes.entries()) {
    const lineY = y(index)
    const isSelected = focus === index
    if (isSelected) {
      const { height, marginLeft, marginRight } = highlight
      const box = { x: marginLeft, y: lineY - height / 2, width: left - marginLeft - marginRight, height }
      shapes.push(rect(box, { colour: "ping", opacity: 0.2, radius: 6 }))
    }

    const font = lane.isUnknown
      ? { colour: "soft", size: nameFontSizes.unknown, isBold: false } as const
      : { colour: "ink", size: nameFontSizes.node, isBold: true } as const
    const name = cut(lane.name, font.size, font.isBold ? nameRoom / boldWidthFactor : nameRoom)
    const opacity = focus === undefined || isSelected ? 1 : 0.55
    addLabel(shapes, name, textEnd, lineY + baselines.name, { ...font, anchor: "end", opacity })

    if (laneHeight >= minLaneHeightForAddress && !lane.isUnknown) {
      const size = nameFontSizes.address
      const address = cut(lane.address, size, left - nameMargin.left)
      addLabel(shapes, address, textEnd, lineY + baselines.address, { colour: "soft", size, anchor: "end" })
    }
  }

  // A line of one pixel is sharp only in the middle of a pixel.
  const borderX = left - 0.5
  shapes.push({ _tag: "lines", colour: "grid", opacity: 1, width: 1, points: [borderX, top, borderX, bottom] })
  return shapes
}
