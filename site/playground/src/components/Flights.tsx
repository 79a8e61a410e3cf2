import { useLayoutEffect, useRef } from "react"
import { roundMillis } from "../../../../lab/src/epidemics/strategies.ts"
import type { Flight } from "../run/flights.ts"
import type { Frame } from "../run/session.ts"
import { middleOf, type Point } from "./layout.ts"

/** In the order of drawing. Each kind has its own line, so that colour is never the only signal. */
export const looks: Record<
  Flight["kind"],
  { title: string; colour: string; width: number; opacity: number; dash: Array<number> }
> = {
  Request: { title: "request", colour: "--muted", width: 1, opacity: 0.45, dash: [1.5, 3] },
  Announcement: { title: "announcement", colour: "--accent", width: 1, opacity: 0.4, dash: [6, 3, 1.5, 3] },
  Known: { title: "redundant copy", colour: "--muted", width: 1, opacity: 0.45, dash: [] },
  Lost: { title: "lost copy", colour: "--bad", width: 1.25, opacity: 0.8, dash: [5, 4] },
  Unanswered: { title: "no answer", colour: "--muted", width: 1.25, opacity: 0.8, dash: [5, 4] },
  Suspicion: { title: "suspicion", colour: "--warning-mark", width: 1.25, opacity: 0.7, dash: [8, 2] },
  Verdict: { title: "verdict", colour: "--accent", width: 1.5, opacity: 0.8, dash: [] },
  New: { title: "first copy", colour: "--accent", width: 2, opacity: 0.95, dash: [] }
}

const cross = new Path2D("M-4 -4l8 8m0 -8l-8 8")
const arrowhead = new Path2D("M0 0l-9 -3.5v7z")

const draw = (canvas: HTMLCanvasElement, { cut, flights, now }: Frame, points: ReadonlyArray<Point>): void => {
  const { clientHeight: height, clientWidth: width } = canvas
  canvas.width = width * devicePixelRatio
  canvas.height = height * devicePixelRatio
  const context = canvas.getContext("2d")!
  context.scale(devicePixelRatio, devicePixelRatio)
  const style = getComputedStyle(canvas)
  const margin = (canvas.parentElement!.querySelector("button")?.offsetWidth ?? 0) / 2 + 2

  for (const [kind, look] of Object.entries(looks)) {
    context.strokeStyle = context.fillStyle = style.getPropertyValue(look.colour)
    context.lineWidth = look.width
    for (const { at, from, to } of flights.filter((flight) => flight.kind === kind)) {
      const [start, end] = [points[from]!, points[to]!]
      const [dx, dy] = [(end.x - start.x) * width, (end.y - start.y) * height]
      const isCut = cut !== undefined && from < cut !== to < cut
      const share = kind !== "Lost" ? 1 : isCut ? (middleOf(points, cut) - start.x) / (end.x - start.x) : 0.6
      const length = Math.hypot(dx, dy) * share - (kind === "Lost" ? 0 : kind === "Unanswered" ? margin + 6 : margin)
      context.save()
      context.globalAlpha = look.opacity * Math.min(1, 2.2 * (1 - (now - at) / roundMillis))
      context.translate(start.x * width, start.y * height)
      context.rotate(Math.atan2(dy, dx))
      context.setLineDash(look.dash)
      context.stroke(new Path2D(`M0 0H${length - 4}`))
      context.setLineDash([])
      context.translate(length, 0)
      if (kind === "Lost" || kind === "Unanswered") context.stroke(cross)
      // oxlint-disable-next-line unicorn/no-array-fill-with-reference-type -- this fills a shape, not an array
      else if (kind !== "Request" && kind !== "Announcement") context.fill(arrowhead)
      context.restore()
    }
  }
}

/** The arrows of the last round. They fade as they get older. */
export const Flights = ({ frame, points }: { readonly frame: Frame; readonly points: ReadonlyArray<Point> }) => {
  const canvas = useRef<HTMLCanvasElement>(null)
  // a layout effect ends before React removes the canvas, so the observer never sees a removed canvas
  useLayoutEffect(() => {
    const element = canvas.current!
    const redraw = () => draw(element, frame, points)
    // the observer also calls the function once at the start
    const resizes = new ResizeObserver(redraw)
    resizes.observe(element)
    const scheme = matchMedia("(prefers-color-scheme: dark)")
    scheme.addEventListener("change", redraw)
    return () => {
      resizes.disconnect()
      scheme.removeEventListener("change", redraw)
    }
  }, [frame, points])
  return <canvas ref={canvas} aria-hidden />
}
