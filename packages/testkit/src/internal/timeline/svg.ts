/** Draws a run, or a part of it, as an SVG picture. */
import { draw, type Layer } from "./draw.ts"
import type { View } from "./layout.ts"
import { legendOrder, type Model, routine, summary } from "./model.ts"
import { actions, changes, type Colour, colours, type Glyph, glyphs, processEvents } from "./palette.ts"
import { type Shape, widthOf } from "./shapes.ts"
import { count, escape, many, seconds } from "./text.ts"

/** Options of the picture. */
export interface Picture {
  readonly from: number
  readonly to: number
  readonly width: number
  readonly focus: number | undefined
  /** Whether the picture shows the messages that nodes send even when nothing happens, such as pings. */
  readonly routine: boolean
}

// Formats a coordinate. One decimal place is precise enough.
const coordinate = (value: number): string => String(Math.round(value * 10) / 10)

const opacityAttribute = (opacity: number): string =>
  opacity >= 1 ? "" : ` opacity="${String(Math.round(opacity * 100) / 100)}"`

const lines = (points: ReadonlyArray<number>): string => {
  let path = ""
  for (let i = 0; i + 3 < points.length; i += 4) {
    const [x1, y1, x2, y2] = [
      coordinate(points[i]!),
      coordinate(points[i + 1]!),
      coordinate(points[i + 2]!),
      coordinate(points[i + 3]!)
    ]
    path += `M${x1} ${y1}`
    if (x1 === x2) path += `V${y2}`
    else if (y1 === y2) path += `H${x2}`
    else path += `L${x2} ${y2}`
  }
  return path
}

const point = (x: number, y: number): string => `${coordinate(x)} ${coordinate(y)}`

const triangles = (points: ReadonlyArray<number>): string => {
  const corner = (index: number) => point(points[index]!, points[index + 1]!)
  let path = ""
  for (let i = 0; i + 5 < points.length; i += 6) path += `M${corner(i)}L${corner(i + 2)} ${corner(i + 4)}Z`
  return path
}

const glyph = (name: Glyph, colour: Colour, x: number, y: number, scale: number, opacity: number): string => {
  const { path, pen } = glyphs[name]
  const style = pen === 0 ? `class="f-${colour}"` : `class="s-${colour}" stroke-width="${pen}" stroke-linecap="round"`
  const transform = `translate(${point(x, y)}) scale(${Math.round(scale * 100) / 100})`
  return `<path ${style}${opacityAttribute(opacity)} transform="${transform}" d="${path}"/>`
}

const position = (x: number, y: number): string => `x="${coordinate(x)}" y="${coordinate(y)}"`

const boxAttributes = (x: number, y: number, width: number, height: number): string =>
  `${position(x, y)} width="${coordinate(width)}" height="${coordinate(height)}"`

const paint = (shape: Shape): string => {
  const opacity = opacityAttribute(shape.opacity)
  switch (shape._tag) {
    case "lines": {
      if (shape.points.length === 0) return ""
      const dash = shape.dash === undefined ? "" : ` stroke-dasharray="${shape.dash.join(" ")}"`
      return `<path class="s-${shape.colour}" stroke-width="${shape.width}"${dash}${opacity} d="${
        lines(shape.points)
      }"/>`
    }
    case "triangles":
      return `<path class="f-${shape.colour}"${opacity} d="${triangles(shape.points)}"/>`
    case "rect": {
      const box = boxAttributes(shape.x, shape.y, shape.width, shape.height)
      const corners = shape.radius === 0 ? "" : ` rx="${coordinate(shape.radius)}"`
      return `<rect class="f-${shape.colour}"${opacity} ${box}${corners}/>`
    }
    case "text": {
      const anchor = shape.anchor === "start" ? "" : ` text-anchor="${shape.anchor}"`
      const style = `class="f-${shape.colour}${shape.halo ? " halo" : ""}${shape.isBold ? " bold" : ""}"`
      const attributes = `${style}${opacity} ${position(shape.x, shape.y)} font-size="${shape.size}"${anchor}`
      return `<text ${attributes}>${escape(shape.text)}</text>`
    }
    case "glyph":
      return glyph(shape.glyph, shape.colour, shape.x, shape.y, shape.scale, shape.opacity)
  }
}

const layer = ({ clip, shapes }: Layer, id: string): string => {
  const content = shapes.map(paint).join("\n")
  if (clip === undefined) return `<g>${content}</g>`
  const rect = `<rect ${boxAttributes(...clip)}/>`
  return `<clipPath id="${id}">${rect}</clipPath><g clip-path="url(#${id})">\n${content}\n</g>`
}

/** The position of each theme in the values of `colours`. */
const themes = { light: 0, dark: 1 } as const

const rules = (theme: keyof typeof themes): string =>
  Object.entries(colours)
    .map(([name, values]) =>
      `.f-${name}{fill:${values[themes[theme]]}}.s-${name}{stroke:${values[themes[theme]]};fill:none}`
    )
    .join("") + `.halo{stroke:${colours.paper[themes[theme]]}}`

const style = `<style>text{font-family:ui-sans-serif,system-ui,"Segoe UI",Roboto,"DejaVu Sans",sans-serif}` +
  `.bold{font-weight:600}.halo{stroke-width:3px;stroke-linejoin:round;paint-order:stroke}` +
  `${rules("light")}@media (prefers-color-scheme:dark){${rules("dark")}}</style>`

/** Places items in lines of limited width. */
const flow = (
  items: ReadonlyArray<{ readonly width: number; readonly draw: (x: number, y: number) => string }>,
  left: number,
  right: number,
  top: number
): { readonly content: string; readonly bottom: number } => {
  let [x, y] = [left, top]
  const parts: Array<string> = []
  for (const item of items) {
    if (x + item.width > right && x > left) [x, y] = [left, y + 20]
    parts.push(item.draw(x, y))
    x += item.width + 18
  }
  return { content: parts.join("\n"), bottom: y + 20 }
}

const text = (content: string, x: number, y: number, size: number, colour: Colour, isBold = false): string =>
  `<text class="f-${colour}${isBold ? " bold" : ""}" ${position(x, y)} font-size="${size}">${escape(content)}</text>`

/** Draws the legend below the picture. */
const drawLegend = (model: Model, hidden: View["hidden"], left: number, right: number, top: number) => {
  const kinds = legendOrder(model).filter((index) => !hidden.has(model.kinds[index]!.name)).map((index) => {
    const { colour, count: total, name } = model.kinds[index]!
    const words = `${name} ${count(total)}`
    let dash = ""
    if (name === "Connection") dash = ` stroke-dasharray="7 3"`
    else if (name === "PingRequest") dash = ` stroke-dasharray="5 2"`
    return {
      width: 28 + widthOf(words, 11),
      draw: (x: number, y: number) =>
        `<path class="s-${colour}" stroke-width="2.4"${dash} d="M${point(x, y - 4)}h20"/>` +
        text(words, x + 26, y, 11, "soft")
    }
  })
  const looks = [...Object.entries(actions), ...Object.entries(processEvents), ...Object.entries(changes)]
    .filter(([kind]) => [model.looks, model.actions].some((all) => all.some((each) => each.kind === kind)))
    .map(([, look]) => ({
      width: 18 + widthOf(look.words, 11),
      draw: (x: number, y: number) =>
        glyph(look.glyph, look.colour, x + 5, y - 4, 1, 1) + text(look.words, x + 15, y, 11, "soft")
    }))
  const lost = model.totals.lost === 0 ? [] : [{
    width: 18 + widthOf("lost", 11),
    draw: (x: number, y: number) =>
      `<path class="s-violation" stroke-width="1.4" d="M${point(x + 2, y - 7)}l6 6m0-6l-6 6"/>` +
      text("lost", x + 15, y, 11, "soft")
  }]
  return flow([...looks, ...kinds, ...lost], left, right, top)
}

/** Returns the picture. */
export const svg = (model: Model, picture: Picture): string => {
  const { focus, from, to, width } = picture
  const hidden = picture.routine ? new Set<string>() : routine(model)
  const drawing = draw(model, { from, to, width, hidden, focus })
  const left = 18
  const head: Array<string> = [text(model.title, left, 32, 20, "ink", true)]
  const facts = [`seed ${model.seed}`, ...summary(model)]
  if (from > 0 || to < model.end) {
    facts.push(`shown from ${seconds(Math.max(from, 0))} to ${seconds(Math.min(to, model.end))}`)
  }
  if (hidden.size > 0) facts.push("routine traffic is hidden")
  if (model.missing.events > 0) facts.push(`${many(model.missing.events, "event")} not recorded`)
  head.push(text(facts.join("  ·  "), left, 54, 12, "soft"))
  let top = 66
  for (const { at, invariant, problem } of model.violations.slice(0, 3)) {
    const line = `after ${seconds(at)}: ${invariant}: ${problem.replace(/\s+/g, " ")}`
    head.push(`<path class="s-violation" stroke-width="2.4" d="M${left + 1} ${top}l8 8m0-8l-8 8"/>`)
    head.push(text(line.length > 180 ? `${line.slice(0, 179)}…` : line, left + 18, top + 9, 13, "violation", true))
    top += 20
  }
  const { bottom, content } = drawLegend(model, hidden, left, width - left, top + drawing.height + 18)
  const height = Math.ceil(bottom)
  const size = `viewBox="0 0 ${width} ${height}" width="${width}" height="${height}"`
  const description = escape(`${model.title}: a space-time diagram`)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img" aria-label="${description}">`,
    `<title>${escape(model.title)}</title>`,
    style,
    `<rect class="f-paper" width="${width}" height="${height}"/>`,
    ...head,
    `<g transform="translate(0 ${top})">`,
    ...drawing.layers.map((each, index) => layer(each, `clip${index}`)),
    `</g>`,
    content,
    `</svg>`
  ].join("\n") + "\n"
}
