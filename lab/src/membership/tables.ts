/** Formats the results of the experiments on membership. */
import { formatMillis } from "../shared/durations.ts"
import { type Column, count, percent, rate, seconds, table } from "../shared/table.ts"
import type { Cell, LifeguardTotal, LoadKey, LossKey } from "./experiments.ts"
import type { Figures, Summary } from "./figures.ts"
import * as Protocols from "./protocols.ts"
import type { Trial } from "./trial.ts"

interface Sizes {
  readonly nodes: number
  readonly runs: number
}

const sizes = ({ nodes, runs }: Sizes) => `${count(nodes, "node")}, ${count(runs, "run")}`

const protocol: Column<{ readonly protocol: Protocols.Name }> = {
  name: "protocol",
  words: (row) => Protocols.get(row.protocol).title
}

/** The median and the maximum of a time. */
const times = <Row>(name: string, of: (row: Row) => Summary): ReadonlyArray<Column<Row>> => [
  { name: `${name}, median`, unit: "s", figure: (row) => seconds(of(row).median) },
  { name: `${name}, longest`, unit: "s", figure: (row) => seconds(of(row).max) }
]

const missed = { name: "not known to all in 5 min", unit: "crashes" }

const traffic: ReadonlyArray<Column<{ readonly figures: Figures }>> = [
  { name: "datagrams", unit: "per s", figure: ({ figures }) => rate(figures.load.messagesPerNodeSecond) },
  { name: "in datagrams", unit: "bytes/s", figure: ({ figures }) => rate(figures.load.bytesPerNodeSecond) },
  {
    name: "the same, busiest node",
    unit: "bytes/s",
    figure: ({ figures }) => rate(figures.load.busiestBytesPerSecond)
  },
  { name: "over TCP", unit: "bytes/s", figure: ({ figures }) => rate(figures.load.exchangeBytesPerNodeSecond) },
  { name: "time until all have joined", unit: "s", figure: ({ figures }) => seconds(figures.join.millis.mean) }
]

export const detection = (figures: Figures, trial: Omit<Trial, "seed">) => {
  const { detection, falsePositives: wrong, runs } = figures
  const { loss, nodes, pauseFor, pauseGap, paused } = trial
  const conditions = [
    sizes({ nodes, runs }),
    count(detection.crashes, "crash", "crashes"),
    ...loss > 0 ? [`${percent(loss)}% packet loss`] : [],
    ...paused > 0
      ? [`${paused} stalled for ${formatMillis(pauseFor)} in every ${formatMillis(pauseFor + pauseGap)}`]
      : []
  ].join(", ")
  const { title } = Protocols.get(trial.protocol)
  const speed = table({
    title: `How fast ${title} detects a crash (${conditions})`,
    rows: [
      { event: "the first node suspects it", ...detection.suspectedMillis, missed: "" },
      { event: "the first node declares it dead", ...detection.firstMillis, missed: detection.missedByAll },
      { event: "all healthy nodes declare it dead", ...detection.allMillis, missed: detection.missedByAny }
    ],
    columns: [
      { name: "after a member has crashed", words: (row) => row.event },
      { name: "mean", unit: "s", figure: (row) => seconds(row.mean) },
      { name: "median", unit: "s", figure: (row) => seconds(row.median) },
      { name: "99% of crashes", unit: "s", figure: (row) => row.p99 === null ? "-" : seconds(row.p99) },
      { name: "longest", unit: "s", figure: (row) => seconds(row.max) },
      { name: "not within 5 min", unit: "crashes", figure: (row) => row.missed }
    ],
    howToRead: "Each time counts from the crash, which is silent like a loss of power, and lower is better. " +
      "The column for 99% needs at least 100 crashes."
  })
  const mistakes = table({
    title: `How often ${title} declares a running member dead (${
      detection.crashes > 0 ? "the same runs" : conditions
    })`,
    rows: [
      { member: "healthy", ...wrong.aboutHealthy, rate: wrong.aboutHealthyPerNodeHour },
      ...paused > 0 ? [{ member: "stalled", ...wrong.aboutPaused, rate: wrong.aboutPausedPerNodeHour }] : []
    ],
    columns: [
      { name: "the member is", words: (row) => row.member },
      { name: "by healthy nodes", unit: "times", figure: (row) => row.byHealthy },
      { name: "by stalled nodes", unit: "times", figure: (row) => row.byPaused },
      { name: "together", unit: "per node and hour", figure: (row) => rate(row.rate) }
    ],
    howToRead: "These are false positives: each node that makes the mistake counts once, and 0 is best."
  })
  const cost = table({
    title: "What one node sends while the cluster is idle (the same runs)",
    rows: [{ figures }],
    columns: traffic,
    howToRead: "This traffic is the constant price of the detection."
  })
  return [...detection.crashes > 0 ? [speed] : [], mistakes, cost]
}

export const loss = (cells: ReadonlyArray<Cell<LossKey>>, what: Sizes) =>
  table<Cell<LossKey>>({
    title: `How fast a crash is detected while the network loses packets (${sizes(what)})`,
    rows: cells,
    columns: [
      protocol,
      { name: "packet loss", unit: "%", figure: (cell) => percent(cell.loss) },
      ...times("one node knows", (cell: Cell<LossKey>) => cell.figures.detection.firstMillis),
      ...times("all know", (cell: Cell<LossKey>) => cell.figures.detection.allMillis),
      { ...missed, figure: ({ figures }) => figures.detection.missedByAny },
      {
        name: "running members declared dead",
        unit: "per node and hour",
        figure: ({ figures }) => rate(figures.falsePositives.aboutHealthyPerNodeHour)
      }
    ],
    howToRead:
      "Times count from the crash; as the loss grows, a good protocol keeps them short and the last column at 0."
  })

export const lifeguard = (totals: ReadonlyArray<LifeguardTotal>, what: Sizes) =>
  table<LifeguardTotal>({
    title: `How often SWIM declares a running member dead while some nodes stall (${sizes(what)})`,
    rows: totals,
    columns: [
      { name: "parts of Lifeguard", words: (total) => Protocols.variants[total.variant].title },
      { name: "healthy member declared dead", unit: "per run", figure: (total) => total.aboutHealthy.toFixed(1) },
      {
        name: "of these, by a healthy node",
        unit: "per run",
        figure: (total) => total.aboutHealthyAtHealthy.toFixed(1)
      },
      { name: "stalled member declared dead", unit: "per run", figure: (total) => total.aboutPaused.toFixed(1) },
      ...times("crash detected", (total: LifeguardTotal) => total.firstMillis),
      { ...missed, figure: (total) => total.missed }
    ],
    howToRead:
      "Compare each row with plain SWIM: Lifeguard should declare far fewer healthy members dead, and detect " +
      "a real crash about as fast."
  })

export const load = (cells: ReadonlyArray<Cell<LoadKey>>, { runs }: { readonly runs: number }) =>
  table({
    title: `What one node sends while the cluster is idle (${count(runs, "run")})`,
    rows: cells,
    columns: [protocol, { name: "size", unit: "nodes", figure: (cell) => cell.nodes }, ...traffic],
    howToRead: "A protocol suits large clusters if its traffic stays the same while the size grows."
  })
