/** Renders Vega-Lite specifications as SVG. */
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import { fromTool } from "../../../scripts/tools/fromTool.ts"

/** Space between two plots, in pixels. */
export const spacing = 80

/** Draws a specification as it is. The first call installs Vega. */
export const toSvg = (spec: object) =>
  Effect.sync(() =>
    execFileSync(fromTool("plots", ".bin/vl2svg"), {
      input: JSON.stringify(spec),
      encoding: "utf8",
      maxBuffer: Infinity
    })
  )

/** Draws a specification in the style of the documents. */
export const render = (spec: object) =>
  toSvg({
    background: "white",
    // align the plots at the top
    bounds: "flush",
    spacing,
    config: {
      view: { stroke: "#ddd" },
      axis: { gridColor: "#eee" },
      title: { anchor: "start", frame: "group", fontSize: 13, offset: 10 },
      font: "sans-serif"
    },
    ...spec
  })

/** Ends an axis at its highest tick, so that the titles of all plots are at the same height. */
export const even = { scale: { zero: true, nice: 5 }, axis: { tickCount: 5 } }

/** Returns the powers of ten that enclose a range. */
export const decades = (least: number, most: number): ReadonlyArray<number> => {
  const first = Math.floor(Math.log10(least))
  return Array.from({ length: Math.ceil(Math.log10(most)) - first + 1 }, (_, at) => 10 ** (first + at))
}

/** A logarithmic axis for positive values, with a label at each power of ten. A short axis has more labels. */
export const logarithmic = (values: ReadonlyArray<number>) => {
  const powers = decades(Math.min(...values), Math.max(...values))
  const ticks = powers.length > 3 ? powers : powers.flatMap((power) => [power, 2 * power, 5 * power])
  return { scale: { type: "log", domain: [powers[0], powers.at(-1)] }, axis: { values: ticks, format: "~s" } }
}

export const colors = ["#1565c0", "#e69500", "#2f7d32", "#c62828", "#6a1b9a", "#455a64", "#00838f"]

/** Assigns a colour to each named series, in the order of `colors`. */
export const colored = (field: string, titles: ReadonlyArray<string>, columns = titles.length) => ({
  field,
  type: "nominal",
  title: null,
  legend: {
    orient: "bottom",
    columns,
    labelLimit: 0,
    symbolType: "stroke",
    symbolOpacity: 1,
    symbolStrokeWidth: 3,
    symbolSize: 100
  },
  scale: { domain: titles, range: colors.slice(0, titles.length) }
})

/** Draws plots side by side, and removes the empty space that vega adds on the right. */
export const renderRow = (
  plots: ReadonlyArray<{ readonly width: number; readonly [part: string]: unknown }>,
  spec: object = {}
): Effect.Effect<string> =>
  Effect.map(render({ ...spec, hconcat: plots }), (svg) => {
    const [, left = "0"] = /<g [^>]*transform="translate\(([\d.]+),/.exec(svg) ?? []
    const width = plots.reduce((sum, plot) => sum + plot.width, spacing * (plots.length - 1))
    const right = Math.ceil(Number(left) + width + 20)
    return svg.replace(
      /^(<svg[^>]*? width=")(\d+)("[^>]*? viewBox="0 0 )(\d+)/,
      (all, a, before, b) => right < Number(before) ? `${a}${right}${b}${right}` : all
    )
  })
