/** Draws the results of the commands that simulate epidemics. */
import type { Effect } from "effect"
import { colored, even, logarithmic, render, renderRow } from "../shared/plot.ts"
import { mean } from "../shared/statistics.ts"
import type { Key as AntiEntropy } from "./antiEntropy.ts"
import type { Key as Compare } from "./compare.ts"
import { get, roundMillis } from "./contenders.ts"
import type { Key as DirectMail } from "./directMail.ts"
import { type Figures, linkComparisons, type Means } from "./figures.ts"
import { lastRounds } from "./lastRounds.ts"
import * as Published from "./published.ts"
import type { Key as PushThenPull } from "./pushThenPull.ts"
import type { Key as Ring } from "./ring.ts"
import type { Key as Rumor } from "./rumor.ts"
import type { Cell } from "./runs.ts"
import type { Key as Spatial } from "./spatial.ts"
import { milestoneSteps } from "./spread.ts"
import * as Theory from "./theory.ts"

// -----------------------------------------------------------------------------
// parts
// -----------------------------------------------------------------------------

const width = 240
const height = 210

/** A logarithmic axis for shares. */
const shares = (least: number) => {
  const decades = Math.ceil(-Math.log10(least) - 1e-9)
  return {
    scale: { type: "log", domain: [10 ** -decades, 1], nice: false },
    axis: { values: Array.from({ length: decades + 1 }, (_, at) => 10 ** -at), format: "~%" }
  }
}

const quantitative = (field: string, title: string | null, options: object = {}) => ({
  field,
  type: "quantitative",
  title,
  ...options
})

/** Returns a value, and a range of two standard errors in both directions. */
const estimated = (figures: Figures, name: keyof Means, least = 0) => ({
  value: figures[name],
  low: Math.max(least, figures[name] - 2 * figures.standardErrors[name]),
  high: figures[name] + 2 * figures.standardErrors[name]
})

const distinct = <A>(values: ReadonlyArray<A>): ReadonlyArray<A> => [...new Set(values)]

const sizesOf = (cells: ReadonlyArray<{ readonly nodes: number }>): ReadonlyArray<number> =>
  distinct(cells.map(({ nodes }) => nodes)).toSorted((a, b) => a - b)

/** Returns values that have equal distances on a logarithmic axis. */
const logSpaced = (first: number, last: number, length: number): ReadonlyArray<number> =>
  Array.from({ length }, (_, at) => first * (last / first) ** (at / (length - 1)))

const nodesAxis = (sizes: ReadonlyArray<number>) => ({
  field: "nodes",
  type: "quantitative",
  title: "nodes",
  scale: { type: "log", nice: false, padding: 12 },
  axis: { values: distinct(sizes), format: "~s", labelOverlap: true }
})

const rounds = quantitative("value", "rounds", even)
const messages = quantitative("value", "messages", even)
const wholeRange = { axis: { format: ".0%" }, scale: { domain: [0, 1] } }

/** Assigns the fields of the values to the axes, and to other channels such as the colour. */
interface Encoding {
  readonly x: object
  readonly y: object
  readonly [channel: string]: object
}

/** Returns a function that draws values with this mark. Its argument `style` overrides properties of the mark. */
const layerOf = (mark: object) => (values: ReadonlyArray<object>, encoding: Encoding, style: object = {}) => ({
  data: { values },
  mark: { ...mark, ...style },
  encoding
})

const line = layerOf({ type: "line", strokeWidth: 2.5 })
const dashedLine = layerOf({ type: "line", strokeDash: [5, 4], strokeWidth: 1.5 })
const points = layerOf({ type: "point", filled: true, opacity: 1 })
const rules = layerOf({ type: "rule", strokeWidth: 1.5, clip: true })

/** Draws a bar from `low` to `high` for each value. */
const errorBars = (values: ReadonlyArray<object>, encoding: Encoding) =>
  rules(values, { ...encoding, y: { ...encoding.y, field: "low" }, y2: { field: "high" } })

/** One plot of a row. Later layers are drawn over earlier ones. */
const panel = (title: string, ...layer: ReadonlyArray<object>) => ({ title, width, height, layer })

/** The axes for the share of nodes that have the rumor in each round. */
const curveAxes = { x: quantitative("round", "rounds"), y: quantitative("share", "nodes with the rumor", wholeRange) }

// -----------------------------------------------------------------------------
// rumor
// -----------------------------------------------------------------------------

const modeTitles: { readonly [mode in Theory.Mode]: string } = { push: "push", pull: "pull", pushPull: "push-pull" }

/** Plots the values from a table in Demers et al. next to the lab's results. */
export const rumor = (cells: ReadonlyArray<Cell<Rumor>>): Effect.Effect<string> =>
  distinct(cells.map(({ k }) => k)).length === 1 ? rumorCurves(cells) : rumorTable(cells)

const seriesOf = ({ timing }: Rumor): string => timing

const rumorTable = (cells: ReadonlyArray<Cell<Rumor>>): Effect.Effect<string> => {
  const published = "published"
  const isPublished = cells.some((cell) => Published.publishedOf(cell) !== undefined)
  const series = [...distinct(cells.map(seriesOf)), ...(isPublished ? [published] : [])]
  const color = colored("series", series)
  const ks = distinct(cells.map(({ k }) => k))
  // shift the series so that their marks appear side by side
  const offset = (at: number) => (at - (series.length - 1) / 2) * 0.2
  const values = (name: keyof Means) =>
    cells.map((cell) => ({
      k: cell.k + offset(series.indexOf(seriesOf(cell))),
      series: seriesOf(cell),
      ...estimated(cell.figures, name, name === "residue" ? 1e-7 : 0)
    })).filter(({ value }) => value > 0)
  const theirs = (name: "residue" | "traffic" | "delayAverage" | "delayLast") =>
    cells.flatMap((cell) => {
      const row = Published.publishedOf(cell)
      return row === undefined ? [] : [{ k: cell.k + offset(series.length - 1), series: published, value: row[name] }]
    })
  const x = quantitative("k", `k (${cells[0]!.nodes} nodes)`, {
    axis: { values: ks, format: "d", grid: false },
    scale: { domain: [Math.min(...ks) - 0.4, Math.max(...ks) + 0.4], nice: false }
  })
  const layers = (name: "residue" | "traffic" | "delayAverage" | "delayLast", y: object, shape = "circle") => [
    errorBars(values(name), { x, y, color }),
    points(values(name), { x, y, color }, { size: 55, shape }),
    points(theirs(name), { x, y, color }, { filled: false, size: 75, strokeWidth: 2, shape })
  ]
  const least = Math.min(...[...values("residue"), ...theirs("residue")].map(({ value }) => value), 0.1)
  const { interest, mode, stop } = cells[0]!
  return renderRow([
    panel(
      `${modeTitles[mode]}, ${interest}, ${stop}: missed nodes`,
      ...layers("residue", quantitative("value", null, shares(least)))
    ),
    panel("copies sent per node", ...layers("traffic", messages)),
    panel("mean (□) and last (○) arrival", ...layers("delayLast", rounds), ...layers("delayAverage", rounds, "square"))
  ])
}

const rumorCurves = (cells: ReadonlyArray<Cell<Rumor>>): Effect.Effect<string> => {
  const color = colored("series", cells.map(seriesOf))
  const curves = cells.flatMap((cell) =>
    cell.figures.curve.map((share, round) => ({ series: seriesOf(cell), round, share }))
  )
  return render({
    title: `Rumor mongering: ${modeTitles[cells[0]!.mode]}, k = ${cells[0]!.k}, ${cells[0]!.nodes} nodes`,
    width: 420,
    height: 240,
    ...line(curves, { ...curveAxes, color }, { point: { size: 20 } })
  })
}

// -----------------------------------------------------------------------------
// anti-entropy
// -----------------------------------------------------------------------------

/**
 * Draws three plots and compares them with the theory: the share of nodes with the rumor over time, the number of
 * rounds for several cluster sizes, and the last rounds.
 */
export const antiEntropy = (cells: ReadonlyArray<Cell<AntiEntropy>>): Effect.Effect<string> => {
  const modes = distinct(cells.map(({ mode }) => mode))
  const sizes = sizesOf(cells)
  const largest = sizes.at(-1)!
  const color = colored("mode", modes.map((mode) => modeTitles[mode]))
  const ofLargest = cells.filter(({ nodes }) => nodes === largest)
  const least = 1 / largest
  const steps = ofLargest.flatMap((cell) =>
    lastRounds(cell).filter(({ next }) => next >= least / 10).map(({ error, next, p }) => ({
      mode: modeTitles[cell.mode],
      p,
      value: next,
      low: Math.max(least / 10, next - 2 * error),
      high: next + 2 * error
    }))
  )
  const recurrence = modes.flatMap((mode) =>
    logSpaced(0.55, least, 40).map((p) => ({
      mode: modeTitles[mode],
      p,
      value: Theory.next(mode, p, largest)
    }))
  )
  const axis = shares(least)
  const p = quantitative("p", "nodes without the rumor before a round", {
    ...axis,
    scale: { ...axis.scale, reverse: true }
  })
  const next = quantitative("value", "and after it", shares(least / 10))
  const x = nodesAxis(sizes)
  const theory = modes.flatMap((mode) =>
    logSpaced(sizes[0]!, largest, 30).map((nodes) => ({
      mode: modeTitles[mode],
      nodes,
      value: Theory.rounds(mode, nodes)
    }))
  )
  const curves = ofLargest.flatMap(({ figures, mode }) =>
    figures.curve.map((share, round) => ({ mode: modeTitles[mode], round, share }))
  )
  const arrivals = cells.map(({ figures, mode, nodes }) => ({
    mode: modeTitles[mode],
    nodes,
    value: figures.delayLast
  }))
  const bySize = { x, y: rounds, color }
  const byShare = { x: p, y: next, color }
  return renderRow([
    panel(`one rumor, ${largest} nodes`, line(curves, { ...curveAxes, color }, { point: { size: 18 } })),
    panel("last arrival (dashed: theory)", dashedLine(theory, bySize), points(arrivals, bySize, { size: 60 })),
    panel(
      "the last rounds (lines: theory)",
      line(recurrence, byShare, { strokeWidth: 1.5, clip: true }),
      errorBars(steps, byShare),
      points(steps, byShare, { size: 45 })
    )
  ])
}

// -----------------------------------------------------------------------------
// direct mail
// -----------------------------------------------------------------------------

/** Draws the residue for several loss rates. */
export const directMail = (cells: ReadonlyArray<Cell<DirectMail>>): Effect.Effect<string> => {
  const titles = ["direct mail", "with anti-entropy"]
  const color = colored("series", titles)
  const seriesOf = ({ antiEntropy }: DirectMail) => titles[antiEntropy ? 1 : 0]!
  const x = quantitative("loss", "datagrams lost", { axis: { format: ".0%", tickCount: 6 } })
  const lineOf = (name: keyof Means, y: object) => {
    const values = cells.map((cell) => ({ series: seriesOf(cell), loss: cell.loss, value: cell.figures[name] }))
    return line(values, { x, y, color }, { point: { size: 45 } })
  }
  const missed = quantitative("value", null, { scale: { nice: 5 }, axis: { format: ".0%", tickCount: 5 } })
  return renderRow([
    panel("missed nodes", lineOf("residue", missed)),
    panel("copies sent per node", lineOf("traffic", messages)),
    panel("last arrival", lineOf("delayLast", rounds))
  ])
}

// -----------------------------------------------------------------------------
// push-then-pull
// -----------------------------------------------------------------------------

const variantTitles = {
  announced: "PushThenPull",
  always: "PushThenPull, pull: always",
  "median-counter": "MedianCounter"
}

/** Draws the number of payloads and rounds for several cluster sizes. */
export const pushThenPull = (cells: ReadonlyArray<Cell<PushThenPull>>): Effect.Effect<string> => {
  const variants = distinct(cells.map(({ variant }) => variant))
  const color = colored("series", variants.map((variant) => variantTitles[variant]))
  const sizes = sizesOf(cells)
  const x = nodesAxis(sizes)
  const values = (name: keyof Means) =>
    cells.map((cell) => ({
      series: variantTitles[cell.variant],
      nodes: cell.nodes,
      ...estimated(cell.figures, name)
    }))
  const theory = variants.flatMap((variant) =>
    logSpaced(sizes[0]!, sizes.at(-1)!, 30).map((nodes) => ({
      series: variantTitles[variant],
      nodes,
      value: Theory.ofVariant({ nodes, variant }).rounds
    }))
  )
  const layers = (name: keyof Means, y: object) => [
    errorBars(values(name), { x, y, color }),
    line(values(name), { x, y, color }, { point: { size: 45 } })
  ]
  const payloads = quantitative(
    "value",
    "messages",
    variants.includes("median-counter")
      ? { scale: { type: "log", domain: [0.9, 20], nice: false }, axis: { values: [1, 2, 5, 10, 20], format: "d" } }
      : { scale: { domain: [0.98, 1.04], zero: false, nice: false }, axis: { tickCount: 5 } }
  )
  return renderRow([
    panel("copies sent per node", ...layers("traffic", payloads)),
    panel("other messages per node", ...layers("control", messages)),
    panel("last arrival (dashed: theory)", dashedLine(theory, { x, y: rounds, color }), ...layers("delayLast", rounds))
  ])
}

// -----------------------------------------------------------------------------
// ring
// -----------------------------------------------------------------------------

/** Draws the number of rounds for several cluster sizes. */
export const ring = (cells: ReadonlyArray<Cell<Ring>>): Effect.Effect<string> => {
  const titles: { readonly [mode in Ring["mode"]]: string } = { mail: "told once", ...modeTitles }
  const modes = distinct(cells.map(({ mode }) => mode))
  const sizes = sizesOf(cells)
  const x = nodesAxis(sizes)
  const y = quantitative("value", "rounds", logarithmic([1, ...sizes]))
  const bound = sizes.map((nodes) => ({ nodes, value: Theory.ringBound(nodes) }))
  const arrivals = cells.map((cell) => ({
    series: titles[cell.mode],
    nodes: cell.nodes,
    value: cell.figures.delayLast,
    // use marks of different sizes, so that equal values do not hide each other
    size: 250 - 70 * modes.indexOf(cell.mode)
  }))
  const size = { field: "size", type: "quantitative", scale: null, legend: null }
  const color = {
    ...colored("series", modes.map((mode) => titles[mode])),
    legend: { orient: "bottom", symbolType: "circle", symbolSize: 80, columns: 4 }
  }
  return renderRow([{
    title: "last arrival in a ring (dashed: n − 1)",
    width: 380,
    height: 230,
    layer: [dashedLine(bound, { x, y }, { color: "#777", strokeWidth: 2 }), points(arrivals, { x, y, size, color })]
  }])
}

// -----------------------------------------------------------------------------
// spatial
// -----------------------------------------------------------------------------

/** Draws the traffic on the link and the time to converge, beside the published values. */
export const spatial = (cells: ReadonlyArray<Cell<Spatial>>): Effect.Effect<string> => {
  const { nodes, remote } = cells[0]!
  const series = [`the lab: ${nodes - remote} and ${remote} nodes`, "published: the network of Xerox"]
  const color = { ...colored("series", series), legend: { orient: "bottom", labelLimit: 0 } }
  const barPanel = (title: string, unit: string, name: "linkComparisons" | "delayLast") => {
    const values = cells.flatMap(({ choice, figures, runs }) =>
      [{ ...figures, linkComparisons: linkComparisons(runs).mean }, Published.spatial[choice]]
        .map((row, at) => ({ choice, series: series[at], value: row[name] }))
    )
    // leave room for the labels
    const domain = [0, 1.1 * Math.max(...values.map(({ value }) => value))]
    return {
      title,
      width: 300,
      height,
      data: { values },
      encoding: {
        x: { field: "choice", title: "choice of peers", sort: null, axis: { labelAngle: 0 } },
        xOffset: { field: "series", sort: null },
        y: quantitative("value", unit, { ...even, scale: { domain, nice: 5 } })
      },
      layer: [
        { mark: "bar", encoding: { color } },
        { mark: { type: "text", dy: -7 }, encoding: { text: { field: "value", format: ".1f" } } }
      ]
    }
  }
  return renderRow([
    barPanel("traffic on the link", "comparisons per round", "linkComparisons"),
    barPanel("time until all nodes have the update", "rounds", "delayLast")
  ])
}

// -----------------------------------------------------------------------------
// compare
// -----------------------------------------------------------------------------

/** Draws the costs, delays and residue of all strategies. */
export const compare = (cells: ReadonlyArray<Cell<Compare>>): Effect.Effect<string> => {
  const strategies = distinct(cells.map(({ strategy }) => strategy))
  const titles = strategies.map((strategy) => get(strategy).title)
  const color = colored("series", titles, 3)
  const nodes = Math.max(...cells.map((cell) => cell.nodes))
  const these = cells.filter((cell) => cell.nodes === nodes)
  const losses = distinct(these.map(({ loss }) => loss))
  const withLeastLoss = these.filter(({ loss }) => loss === Math.min(...losses))
  const costs = withLeastLoss.map((cell) => ({
    series: get(cell.strategy).title,
    traffic: cell.figures.traffic,
    millis: cell.figures.delayLast * roundMillis
  }))
  const curves = withLeastLoss.flatMap((cell) =>
    milestones(cell).map((rounds, at) => ({
      series: get(cell.strategy).title,
      millis: rounds * roundMillis,
      share: at / milestoneSteps
    })).filter(({ millis }) => millis >= 5)
  )
  // the smallest residue that can be measured is a single missed node across all runs
  const floor = 10 ** Math.floor(Math.log10(1 / nodes / Math.max(...these.map(({ runs }) => runs.length))))
  const residues = these.map((cell) => ({
    series: get(cell.strategy).title,
    loss: cell.loss,
    value: Math.max(floor, cell.figures.residue)
  }))
  const axis = shares(floor)
  const ticks = [50, 100, 200, 500, 1000, 2000, 5000]
  const costAxes = {
    x: quantitative("traffic", "copies sent per node", {
      scale: { type: "log", domain: [0.8, 20], nice: false },
      axis: { values: [1, 2, 5, 10, 20], format: "d" }
    }),
    y: quantitative("millis", "last arrival, in ms", {
      scale: { type: "log", domain: [ticks[0], ticks.at(-1)], nice: false, clamp: true },
      axis: { values: ticks, format: "d" }
    }),
    color
  }
  const timeAxes = {
    x: quantitative("millis", "ms", {
      scale: { type: "log", domain: [5, ticks.at(-1)], nice: false },
      axis: { values: [5, 20, 100, 500, 2000], format: "d" }
    }),
    y: quantitative("share", null, wholeRange),
    color,
    // connect the points in the order of their shares
    order: { field: "share" }
  }
  const lossAxes = {
    x: quantitative("loss", "datagrams lost", { axis: { format: ".0%", tickCount: 4 } }),
    y: quantitative("value", null, {
      ...axis,
      axis: { ...axis.axis, labelExpr: `datum.value <= ${floor * 1.01} ? 'nobody' : datum.label` }
    }),
    color
  }
  return renderRow([
    panel(`one rumor, ${nodes} nodes: what it costs`, points(costs, costAxes, { size: 150 })),
    panel("nodes with the rumor over time", line(curves, timeAxes)),
    panel("missed without anti-entropy", line(residues, lossAxes, { point: { size: 40 } }))
  ])
}

/**
 * Returns the mean time until 0%, 2%, …, 100% of the nodes had the rumor. The list ends at the first share that fewer
 * than half of the runs reached.
 */
const milestones = ({ runs }: Cell<object>): ReadonlyArray<number> => {
  const means: Array<number> = []
  for (let at = 0; at <= milestoneSteps; at++) {
    const times = runs.flatMap(({ milestones }) => milestones.slice(at, at + 1))
    if (2 * times.length < runs.length) break
    means.push(mean(times))
  }
  return means
}
