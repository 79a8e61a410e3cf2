/** The shapes of which the picture of a timeline consists, and the size of its texts. */
import type { Colour, Glyph } from "./palette.ts"

/** A shape, with all lengths in pixels. */
export type Shape =
  /** Line segments. `points` contains four coordinates for each. */
  | {
    readonly _tag: "lines"
    readonly colour: Colour
    readonly opacity: number
    readonly width: number
    /** The lengths of a dash and of a gap. Default: a solid line. */
    readonly dash?: ReadonlyArray<number> | undefined
    readonly points: ReadonlyArray<number>
  }
  /** Triangles. `points` contains six coordinates for each. */
  | {
    readonly _tag: "triangles"
    readonly colour: Colour
    readonly opacity: number
    readonly points: ReadonlyArray<number>
  }
  | {
    readonly _tag: "rect"
    readonly colour: Colour
    readonly opacity: number
    readonly x: number
    readonly y: number
    readonly width: number
    readonly height: number
    readonly radius: number
  }
  | {
    readonly _tag: "text"
    readonly colour: Colour
    readonly opacity: number
    readonly x: number
    readonly y: number
    readonly size: number
    readonly text: string
    readonly anchor: "start" | "middle" | "end"
    readonly isBold: boolean
    /** Whether the text has an outline in the colour of the background. */
    readonly halo: boolean
  }
  | {
    readonly _tag: "glyph"
    readonly colour: Colour
    readonly opacity: number
    readonly x: number
    readonly y: number
    readonly glyph: Glyph
    readonly scale: number
  }

/** A rectangle in pixels. */
export interface Box {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

/** Shapes, and the space that the labels of arrows must leave free for them. */
export interface Drawn {
  readonly shapes: ReadonlyArray<Shape>
  readonly taken: ReadonlyArray<Box>
}

/** The width and the height of the space that a symbol takes. */
export const symbolSize = 12

/** The distance between the middles of two symbols that stand side by side. */
export const symbolPitch = 11

export const square = (middleX: number, middleY: number, size: number): Box => ({
  x: middleX - size / 2,
  y: middleY - size / 2,
  width: size,
  height: size
})

/** Returns a filled rectangle. `radius` rounds its corners. */
export const rect = (
  box: Box,
  style: { readonly colour: Colour; readonly opacity: number; readonly radius?: number }
): Shape => ({ _tag: "rect", radius: 0, ...box, ...style })

/** Estimates the width of one UTF-16 code unit, as a fraction of the font size. */
const characterWidth = (character: string): number => {
  if (character.charCodeAt(0) >= 0x2e80) return 1
  if ("iljtfr.,:;'|!()[] ".includes(character)) return 0.36
  if ("mwMW@%".includes(character)) return 0.92
  return 0.6
}

/** Estimates the width of a string, so that the picture does not depend on the installed fonts. */
export const widthOf = (text: string, size: number): number => {
  let total = 0
  for (let i = 0; i < text.length; i++) total += characterWidth(text[i]!)
  return total * size
}

/** Shortens a text to `room` pixels, and ends it with an ellipsis. */
export const cut = (text: string, size: number, room: number): string => {
  if (widthOf(text, size) <= room) return text
  let end = text.length - 1
  while (end > 0 && widthOf(text.slice(0, end), size) + size * 0.8 > room) end--
  const splitsSurrogatePair = end > 0 && text.charCodeAt(end - 1) >= 0xd800 && text.charCodeAt(end - 1) < 0xdc00
  if (splitsSurrogatePair) end--
  return end < 1 ? "" : `${text.slice(0, end).trimEnd()}…`
}

/** Adds a text to `shapes`, unless it is empty. */
export const addLabel = (
  shapes: Array<Shape>,
  text: string,
  x: number,
  y: number,
  options: {
    readonly colour?: Colour
    readonly opacity?: number
    readonly size?: number
    readonly anchor?: "start" | "middle" | "end"
    readonly isBold?: boolean
    readonly halo?: boolean
  }
): void => {
  const { opacity = 1, anchor = "start", colour = "ink", halo = false, isBold = false, size = 11 } = options
  if (text !== "") shapes.push({ _tag: "text", colour, opacity, x, y, size, text, anchor, isBold, halo })
}
