import { useEffect, useEffectEvent, useRef } from "react"
import uPlot from "uplot"

export interface Series {
  readonly label: string
  /** One value for each `x`. `null` leaves a gap. */
  readonly values: ReadonlyArray<number | null>
}

export interface ChartProps {
  /** Describes the chart for screen readers. */
  readonly label: string
  /** In ascending order. */
  readonly x: ReadonlyArray<number>
  /** The first series is a solid line with an area. The others are dashed. */
  readonly series: ReadonlyArray<Series>
  readonly formatX: (value: number) => string
  readonly formatY: (value: number) => string
  /** Whether `x` contains Unix times in milliseconds. */
  readonly isTime?: boolean
  readonly hasPoints?: boolean
  /** In pixels, without the legend. */
  readonly height?: number
}

/** In milliseconds. On a shorter time axis, each new value would change the whole picture. */
const minTimeSpan = 20_000

const dashes = [[], [5, 4], [1.5, 3]]

/** Returns the indexes of the values between two gaps. They get a point, because they have no line. */
const findIsolated: uPlot.Series.Points.Filter = ({ data }, series) => {
  const values = Array.from(data[series] ?? [])
  const hasValue = (index: number): boolean => typeof values[index] === "number"
  return [...values.keys()].filter((index) => hasValue(index) && !hasValue(index - 1) && !hasValue(index + 1))
}

/** A line chart that fills the width of its parent. Its legend shows the last values, or those under the pointer. */
export const Chart = (props: ChartProps) => {
  const { hasPoints = false, height = 120, isTime = false, label, series, x } = props
  const element = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot>(null)
  const formatX = useEffectEvent(props.formatX)
  const formatY = useEffectEvent(props.formatY)
  const labels = JSON.stringify(series.map(({ label }) => label))

  useEffect(() => {
    const parent = element.current!
    const titles = JSON.parse(labels) as ReadonlyArray<string>
    // Such lines often have the same values, and the first must then stay visible below the others.
    const isComparison = titles.length > 1 && !isTime
    const minSpan = isTime ? minTimeSpan : 0
    const style = getComputedStyle(parent)
    const colour = (name: string) => () => style.getPropertyValue(name)
    const axis = { stroke: colour("--muted"), font: `11px ${style.fontFamily}`, ticks: { show: false } }
    const legend = (format: (value: number) => string): uPlot.Series.Value => (self, value, index, pointed) => {
      // The first series may end before the others. On a time axis, a gap at the end means that no value is current.
      const last = isTime ? -1 : Array.from(self.data[1] ?? []).findLastIndex((value) => value !== null)
      const shown = pointed === null ? self.data[index]?.at(last) : value
      return typeof shown === "number" ? format(shown) : "–"
    }
    const chart = new uPlot(
      {
        width: parent.clientWidth,
        height,

        padding: [8, 26, 0, 0],
        cursor: { y: false, drag: { x: false, y: false } },
        legend: {
          markers: {
            stroke: (_, index) => `var(--series-${(index - 1) % 3 + 1})`,
            dash: (_, index) => ["solid", "dashed", "dotted"][(index - 1) % 3]!
          }
        },
        scales: {
          x: { time: false, range: (_, min, max) => [Math.min(min, max - minSpan), max] },
          y: { range: (_, __, max) => max > 0 ? uPlot.rangeNum(0, max, 0.1, true) : [0, 1] }
        },
        axes: [
          {
            ...axis,
            size: 26,
            gap: 8,
            space: 90,
            grid: { show: false },
            values: (_, ticks) => ticks.map((at) => formatX(at)),
            ...isTime && { splits: (_, __, min, max) => [min, (min + max) / 2, max] }
          },
          {
            ...axis,
            size: 52,
            space: Math.max(28, height / 6.5),
            grid: { stroke: colour("--line"), width: 1 },
            values: (_, ticks) => ticks.map((value) => formatY(value))
          }
        ],
        series: [
          { label: "at", value: legend((value) => formatX(value)) },
          ...titles.map((label, index): uPlot.Series => ({
            label,
            value: legend((value) => formatY(value)),
            width: index === 0 && isComparison ? 3.5 : 1.5,
            dash: dashes[index % 3]!.map((length) => length * devicePixelRatio),
            stroke: colour(`--series-${index % 3 + 1}`),
            points: {
              show: hasPoints,
              ...!hasPoints && { filter: findIsolated },
              size: index === 0 && isComparison ? 9 : 5,
              fill: colour(`--series-${index % 3 + 1}`)
            },
            ...index === 0 && { fill: colour("--area") }
          }))
        ]
      },
      undefined,
      parent
    )
    plot.current = chart

    const resizes = new ResizeObserver(() => chart.setSize({ width: parent.clientWidth, height }))
    resizes.observe(parent)
    const scheme = matchMedia("(prefers-color-scheme: dark)")
    const redraw = () => chart.redraw()
    scheme.addEventListener("change", redraw)
    return () => {
      scheme.removeEventListener("change", redraw)
      resizes.disconnect()
      chart.destroy()
    }
  }, [labels, height, isTime, hasPoints])

  useEffect(() => plot.current!.setData([[...x], ...series.map(({ values }) => [...values])]))

  return <div ref={element} className="chart" role="img" aria-label={label} />
}
