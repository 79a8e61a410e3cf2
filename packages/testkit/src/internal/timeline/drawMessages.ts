/** Draws the messages of a timeline as arrows between the lanes of the nodes. All lengths are in pixels. */
import type { Layout } from "./layout.ts"
import type { Arrow, Kind, Part } from "./model.ts"
import type { Colour } from "./palette.ts"
import { addLabel, type Box, type Shape, widthOf } from "./shapes.ts"

/** An arrow in the time window, of which at least one message is not hidden. */
interface Visible {
  readonly arrow: Arrow
  /** The message that gives the arrow its colour and its label, and the kind of that message. */
  readonly main: Part
  readonly kind: Kind
  /** The number of further visible messages. */
  readonly others: number
  /** Whether the arrow concerns the selected node. True for all arrows if no node is selected. */
  readonly isRelated: boolean
}

interface Style {
  /** Arrows with the same key look alike, and are drawn as one shape. */
  readonly key: string
  readonly colour: Colour
  readonly opacity: number
  readonly width: number
  readonly dash: ReadonlyArray<number> | undefined
  /** Arrows with a higher order are drawn on top. */
  readonly order: number
}

/** A line from the sender to the receiver. */
type Segment = readonly [x1: number, y1: number, x2: number, y2: number]

/** A label that an arrow gets if there is free space for it. */
interface ArrowLabel {
  readonly x: number
  readonly y: number
  readonly text: string
  readonly colour: Colour
  readonly width: number
}

const isOnConnection = ({ sort }: Arrow): boolean => sort === "Request" || sort === "Response"

const isProbe = ({ name }: Kind): boolean => name === "Ping" || name === "Ack"

/**
 * An arrow can stand for several messages, and has the colour of the visible message with the highest rank. Messages
 * about the selected node rank highest. Otherwise the `weight` (importance) of the message's kind decides: for
 * example, `Suspect` ranks above `Ping`.
 */
const visibleArrows = ({ focus, from, hidden, model, to }: Layout): ReadonlyArray<Visible> => {
  const isSelected = (lane: number | undefined) => focus !== undefined && lane === focus
  const rank = ({ about, kind }: Part): number => model.kinds[kind]!.weight + (isSelected(about) ? 100 : 0)
  return model.arrows.flatMap((arrow) => {
    if (arrow.end < from || arrow.sent > to) return []
    const parts = arrow.content.filter(({ kind }) => !hidden.has(model.kinds[kind]!.name))
    if (parts.length === 0) return []
    const main = parts.reduce((best, part) => rank(part) > rank(best) ? part : best)
    const isRelated = focus === undefined || [arrow.from, arrow.to, main.about].some(isSelected)
    return [{ arrow, main, kind: model.kinds[main.kind]!, others: parts.length - 1, isRelated }]
  })
}

/** Decides how much detail the picture has room for. Many arrows are drawn lighter, and without heads or labels. */
const detailOf = ({ left, right, width, x }: Layout, visible: ReadonlyArray<Visible>) => {
  const related = visible.filter(({ isRelated }) => isRelated)
  const arrowsPerPixel = related.length / Math.max(right - left, 1)
  const columnWidth = 6
  const counts = new Array<number>(Math.ceil(width / columnWidth) + 1).fill(0)
  const columnOf = ({ sent }: Arrow) => Math.min(Math.max(Math.floor(x(sent) / columnWidth), 0), counts.length - 1)
  for (const { arrow } of related) counts[columnOf(arrow)]!++
  return {
    hasHeads: arrowsPerPixel < 0.35,
    hasLabels: related.length < 70,
    opacity: Math.max(0.24, 0.66 / (1 + arrowsPerPixel * 0.9)),
    /** Returns a factor for the opacity of an arrow, which is lower where many arrows start close together. */
    fadingOf: (arrow: Arrow): number => {
      const near = counts[columnOf(arrow)]!
      if (near <= 7) return 1
      if (near <= 16) return 0.62
      if (near <= 36) return 0.4
      return 0.24
    }
  }
}

type Detail = ReturnType<typeof detailOf>

/** Returns the line for an arrow's kind of message, before any fading. */
const strokeOf = ({ arrow, kind }: Visible, detail: Detail): Pick<Style, "opacity" | "width" | "dash"> => {
  if (isOnConnection(arrow)) return { opacity: 0.7, width: 2, dash: [7, 3] }
  const opacity = detail.opacity * (isProbe(kind) ? 0.8 : 1.5)
  if (arrow.sort === "Copy") return { opacity, width: 1, dash: [2, 3] }
  const isBold = kind.weight >= 4 && detail.hasHeads
  return { opacity, width: isBold ? 1.4 : 1, dash: kind.name === "PingRequest" ? [5, 2] : undefined }
}

const styleOf = (visible: Visible, detail: Detail): Style => {
  const { arrow, isRelated, kind } = visible
  const { dash, opacity, width } = strokeOf(visible, detail)
  const fading = isOnConnection(arrow) ? 1 : detail.fadingOf(arrow)
  const isUnderWay = arrow.delivery === "UnderWay"
  return {
    key: [kind.name, dash, isRelated, isUnderWay, fading].join("/"),
    colour: kind.colour,
    opacity: opacity * (isRelated ? fading : 0.16) * (isUnderWay ? 0.6 : 1),
    width,
    dash,
    order: isRelated ? kind.weight + 1 : 0
  }
}

const segmentOf = ({ laneHeight, x, y }: Layout, arrow: Arrow): Segment => {
  const [x1, y1, x2] = [x(arrow.sent), y(arrow.from), x(arrow.end)]
  const y2 = arrow.from === arrow.to ? y1 - laneHeight * 0.3 : y(arrow.to)
  if (arrow.delivery !== "Lost") return [x1, y1, x2, y2]
  // A message that was dropped as soon as it was sent gets a short arrow. If it was dropped later, for example on
  // arrival, its arrow almost reaches the receiver's line.
  const isLostAtOnce = arrow.end - arrow.sent < 0.0005
  const distance = Math.abs(y2 - y1)
  const length = isLostAtOnce ? Math.min(laneHeight * 0.42, 17, distance) : distance - Math.min(6, laneHeight / 4)
  return [x1, y1, x2, arrow.to < arrow.from ? y1 - length : y1 + length]
}

/** Cuts a line just outside the drawing, because its coordinates are very large in a short time window. */
const clip = ({ left, right }: Layout, [x1, y1, x2, y2]: Segment): Array<number> => {
  const pointAt = (x: number) => [x, y1 + (y2 - y1) * (x - x1) / (x2 - x1)]
  const start = x1 < left - 40 ? pointAt(left - 40) : [x1, y1]
  const end = x2 > right + 40 ? pointAt(right + 40) : [x2, y2]
  return [...start, ...end]
}

/** Returns the lines of the cross at the end of a lost message. */
const crossOf = ([, , x, y]: Segment): Array<number> => {
  const [left, top, right, bottom] = [x - 2.6, y - 2.6, x + 2.6, y + 2.6]
  return [left, top, right, bottom, left, bottom, right, top]
}

/** Returns the lines of the zigzag in the middle of a corrupted message. */
const zigzagOf = ([x1, y1, x2, y2]: Segment): Array<number> => {
  const [x, y] = [x1 + (x2 - x1) / 2, y1 + (y2 - y1) / 2]
  return [x - 5, y + 3, x - 2, y - 4, x - 2, y - 4, x + 2, y + 4, x + 2, y + 4, x + 5, y - 3]
}

/** Returns the three corners of an arrow's head. */
const headOf = (arrow: Arrow, [x1, y1, x2, y2]: Segment): Array<number> => {
  const [size, halfWidth] = isOnConnection(arrow) ? [8, 3.4] : [6.5, 2.6]
  const length = Math.hypot(x2 - x1, y2 - y1) || 1
  const [unitX, unitY] = [(x2 - x1) / length, (y2 - y1) / length]
  const [baseX, baseY] = [x2 - unitX * size, y2 - unitY * size]
  const [sideX, sideY] = [unitY * halfWidth, unitX * halfWidth]
  return [x2, y2, baseX - sideX, baseY + sideY, baseX + sideX, baseY - sideY]
}

/** Returns a label such as "Suspect n2 +1", near the start of the arrow. */
const labelOf = ({ arrow, kind, main, others }: Visible, [x1, y1, x2, y2]: Segment): ArrowLabel => {
  const words = [kind.name]
  const showsSubject = !isProbe(kind) && kind.name !== "Rumor"
  if (isOnConnection(arrow)) words.push(arrow.sort.toLowerCase())
  else if (showsSubject && main.subject) words.push(main.subject)
  if (others > 0) words.push(`+${others}`)
  const text = words.join(" ")
  const share = Math.min(0.5, 15 / Math.max(Math.abs(y2 - y1), 1))
  return {
    x: x1 + (x2 - x1) * share + 5,
    y: y1 + (y2 - y1) * share + 3.5,
    text,
    colour: arrow.delivery === "Lost" ? "violation" : kind.colour,
    width: widthOf(text, 10)
  }
}

/** Draws the arrows. Returns their labels separately, because those are placed after all other labels. */
export const drawMessages = (layout: Layout): { messages: Array<Shape>; arrowLabels: Array<ArrowLabel> } => {
  const all = visibleArrows(layout)
  const detail = detailOf(layout, all)
  const batches = new Map<string, Style & { readonly lines: Array<number>; readonly heads: Array<number> }>()
  const crosses: Array<number> = []
  const faintCrosses: Array<number> = []
  const zigzags: Array<number> = []
  const arrowLabels: Array<ArrowLabel> = []
  for (const visible of all) {
    const { arrow, isRelated } = visible
    const style = styleOf(visible, detail)
    const segment = segmentOf(layout, arrow)
    const batch = batches.getOrInsert(style.key, { ...style, lines: [], heads: [] })
    batch.lines.push(...clip(layout, segment))
    if (!isRelated) {
      if (arrow.delivery === "Lost") faintCrosses.push(...crossOf(segment))
      continue
    }
    if (arrow.delivery === "Lost") crosses.push(...crossOf(segment))
    if (arrow.delivery === "Arrived" && detail.hasHeads) batch.heads.push(...headOf(arrow, segment))
    if (arrow.isCorrupted) zigzags.push(...zigzagOf(segment))
    const isInside = layout.x(arrow.sent) < layout.right && layout.x(arrow.end) > layout.left
    if (detail.hasLabels && isInside && arrow.sort !== "Copy") arrowLabels.push(labelOf(visible, segment))
  }

  const shapes: Array<Extract<Shape, { _tag: "lines" | "triangles" }>> = []
  const sorted = Array.from(batches.values()).sort((a, b) => a.order - b.order)
  for (const { colour, dash, heads, lines, opacity, width } of sorted) {
    shapes.push({ _tag: "lines", colour, opacity, width, dash, points: lines })
    shapes.push({ _tag: "triangles", colour, opacity: Math.min(1, opacity * 1.4), points: heads })
  }
  shapes.push(
    { _tag: "lines", colour: "broken", opacity: 1, width: 1.6, points: zigzags },
    { _tag: "lines", colour: "violation", opacity: 0.12, width: 1.3, points: faintCrosses },
    { _tag: "lines", colour: "violation", opacity: Math.max(0.6, detail.opacity), width: 1.3, points: crosses }
  )
  return { messages: shapes.filter(({ points }) => points.length > 0), arrowLabels }
}

/** Draws the labels of arrows that overlap neither with a box in `reserved` nor with each other. */
export const drawArrowLabels = (arrowLabels: ReadonlyArray<ArrowLabel>, reserved: ReadonlyArray<Box>): Array<Shape> => {
  const taken = [...reserved]
  const arrowTexts: Array<Shape> = []
  for (const { colour, text, width, x: at, y: line } of arrowLabels) {
    const box = { x: at, y: line - 8, width, height: 10 }
    const isFree = taken.every((other) =>
      other.x > box.x + box.width || other.x + other.width < box.x || other.y > box.y + box.height ||
      other.y + other.height < box.y
    )
    if (!isFree) continue
    taken.push(box)
    addLabel(arrowTexts, text, at, line, { colour, size: 10, halo: true })
  }
  return arrowTexts
}
