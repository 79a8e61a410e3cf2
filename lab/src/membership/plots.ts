/** Draws the results of the experiments on membership as SVG. */
import type { Effect } from "effect"
import { formatMillis } from "../shared/durations.ts"
import { colored, decades, even, logarithmic, render, renderRow } from "../shared/plot.ts"
import { type Cell, type LifeguardKey, lifeguardTotals, type LoadKey, type LossKey } from "./experiments.ts"
import * as Protocols from "./protocols.ts"

const titlesOf = (names: ReadonlyArray<Protocols.Name>) =>
  Protocols.names.filter((name) => names.includes(name)).map((name) => Protocols.get(name).title)

/** An axis for false positives. It ends at a power of ten, so that even a small rate has a label above it. */
const rateAxis = (values: ReadonlyArray<{ readonly falsePositives: number }>) => {
  const ticks = [0, ...decades(0.1, Math.max(0.1, ...values.map(({ falsePositives }) => falsePositives)))]
  return {
    field: "falsePositives",
    type: "quantitative",
    title: "times per node and hour",
    scale: { type: "symlog", constant: 0.1, domain: [0, ticks.at(-1)] },
    axis: { values: ticks, format: "~r" }
  }
}

/** Draws the detection time and the false positives of protocols for several loss rates. */
export const loss = (
  cells: ReadonlyArray<Cell<LossKey>>,
  { nodes }: { readonly nodes: number }
): Effect.Effect<string> => {
  const values = cells.map(({ figures: { detection, falsePositives }, loss, protocol }) => ({
    protocol: Protocols.get(protocol).title,
    loss,
    first: seconds(detection.firstMillis.median),
    firstP99: seconds(detection.firstMillis.p99),
    all: seconds(detection.allMillis.median),
    allP99: seconds(detection.allMillis.p99),
    falsePositives: falsePositives.aboutHealthyPerNodeHour
  }))
  const color = colored("protocol", titlesOf(cells.map(({ protocol }) => protocol)))
  const x = { field: "loss", type: "quantitative", title: "datagrams lost", axis: { format: ".0%", tickCount: 6 } }
  const times = (title: string, field: string, upper: string) => ({
    title,
    width: 240,
    height: 190,
    data: { values },
    encoding: { x, color },
    layer: [
      {
        mark: { type: "area", opacity: 0.13 },
        encoding: { y: { field, type: "quantitative", title: "seconds, median to 99%", ...even }, y2: { field: upper } }
      },
      {
        mark: { type: "line", strokeWidth: 2.5, point: { size: 30 } },
        encoding: { y: { field, type: "quantitative" } }
      }
    ]
  })
  return renderRow([
    times(`one of ${nodes} nodes knows of a crash`, "first", "firstP99"),
    times("all nodes know of it", "all", "allP99"),
    {
      title: "running members declared dead",
      width: 240,
      height: 190,
      data: { values },
      mark: { type: "line", strokeWidth: 2.5, point: { size: 30 } },
      encoding: { x, color, y: rateAxis(values) }
    }
  ])
}

/** Draws the false positives and the detection time of SWIM with different parts of Lifeguard. */
export const lifeguard = (
  cells: ReadonlyArray<Cell<LifeguardKey>>,
  { nodes }: { readonly nodes: number }
): Effect.Effect<string> => {
  const variants = Protocols.variantNames.filter((name) => cells.some(({ variant }) => variant === name))
  const titleOf = (variant: Protocols.Variant) => Protocols.variants[variant].title
  const color = colored("variant", variants.map(titleOf), 3)
  // the buddy system has a dashed line, because its line would otherwise hide that of plain SWIM
  const dash = { condition: { test: { field: "variant", equal: titleOf("buddy") }, value: [4, 4] }, value: [1, 0] }
  const over = (key: "paused" | "pauseFor") =>
    variants.flatMap((variant) =>
      [...new Set(cells.map((cell) => cell[key]))].sort((a, b) => a - b).map((at) => {
        const these = cells.filter((cell) => cell.variant === variant && cell[key] === at)
        const [total] = lifeguardTotals(these)
        return { variant: titleOf(variant), at, falsePositives: total!.aboutHealthyPerNodeHour }
      })
    )
  const totals = lifeguardTotals(cells).map(({ firstMillis, variant }) => ({
    variant: titleOf(variant),
    median: seconds(firstMillis.median),
    p99: seconds(firstMillis.p99)
  }))
  const falsePositives = (title: string, values: ReadonlyArray<{ readonly falsePositives: number }>, x: object) => ({
    title,
    width: 250,
    height: 190,
    data: { values },
    mark: { type: "line", strokeWidth: 2.5, point: { size: 30 } },
    encoding: {
      x: { field: "at", type: "ordinal", ...x },
      color,
      strokeDash: dash,
      y: rateAxis(values)
    }
  })
  return render({
    hconcat: [
      falsePositives(`${nodes} nodes: healthy ones declared dead`, over("paused"), {
        title: "nodes that stall at once",
        axis: { labelAngle: 0 }
      }),
      falsePositives(
        "the same, by how long others stall",
        over("pauseFor").map((value) => ({
          ...value,
          at: formatMillis(Number(value.at.toPrecision(3))),
          order: value.at
        })),
        { title: "stall", sort: { field: "order" }, axis: { labelAngle: 0 } }
      ),
      {
        title: "one node knows of a crash",
        width: 170,
        height: 190,
        data: { values: totals },
        encoding: {
          y: { field: "variant", type: "nominal", title: null, sort: variants.map(titleOf), axis: null },
          color
        },
        layer: [
          {
            mark: { type: "rule", strokeWidth: 2 },
            encoding: {
              x: { field: "median", type: "quantitative", title: "seconds, median to 99%", scale: { zero: true } },
              x2: { field: "p99" }
            }
          },
          {
            mark: { type: "point", filled: true, size: 70 },
            encoding: { x: { field: "median", type: "quantitative" } }
          }
        ]
      }
    ]
  })
}

/** Draws the traffic of an idle node for several cluster sizes. */
export const load = (cells: ReadonlyArray<Cell<LoadKey>>): Effect.Effect<string> => {
  const values = cells.map(({ figures: { load }, nodes, protocol }) => ({
    protocol: Protocols.get(protocol).title,
    nodes,
    messages: load.messagesPerNodeSecond,
    bytes: load.bytesPerNodeSecond + load.exchangeBytesPerNodeSecond
  }))
  const color = colored("protocol", titlesOf(cells.map(({ protocol }) => protocol)))
  const panel = (field: "messages" | "bytes", title: string) => ({
    title,
    width: 300,
    height: 220,
    data: { values },
    mark: { type: "line", strokeWidth: 2.5, point: { size: 30 } },
    encoding: {
      x: {
        field: "nodes",
        type: "quantitative",
        title: "nodes in the cluster",
        scale: { type: "log", base: 2, nice: false },
        axis: { values: [...new Set(values.map(({ nodes }) => nodes))] }
      },
      y: { field, type: "quantitative", title: "per second", ...logarithmic(values.map((value) => value[field])) },
      color
    }
  })
  return renderRow([panel("messages", "datagrams that an idle node sends"), panel("bytes", "bytes, including streams")])
}

const seconds = (millis: number | null): number | null => millis === null ? null : millis / 1000
