import * as Broadcast from "@effect-gossip/core/Broadcast"
import { uniform } from "@effect-gossip/core/PeerSelection"
import * as RumorMongering from "@effect-gossip/core/RumorMongering"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { makeProtocol } from "../../../packages/core/src/broadcast/internal/machine.ts"
import { combine } from "../../../packages/core/src/broadcast/internal/strategies/spreadReport.ts"
import * as Experiment from "../../src/epidemics/Experiment.ts"
import { estimate } from "../../src/epidemics/figures.ts"

// -----------------------------------------------------------------------------
// Demers et al. 1987, tables 1 to 3
// -----------------------------------------------------------------------------

const nodes = 1000
const second = 1000

/** Spreads one rumor in synchronous rounds without delays, as in the paper. */
const spread = (options: RumorMongering.Options, seed: string) => {
  const strategy = Effect.runSync(RumorMongering.make({ ...options, eager: false, roundInterval: second }))
  let last = 0
  const protocol = makeProtocol({
    ...Broadcast.defaults,
    selection: uniform,
    strategy,
    antiEntropy: { ...Broadcast.defaults.antiEntropy, mode: "off" },
    retention: Infinity,
    dedupWindow: Infinity,
    pacing: { phase: 0 },
    onRumor: () => last = Math.floor(experiment.now / second)
  })
  const experiment = Experiment.makeUnsafe({
    nodes,
    seed,
    machine: (context) => protocol.make(context, undefined)
  })
  let lastSent = 0
  experiment.onDatagram((_, __, messages) => {
    if (messages.some(({ _tag }) => _tag === "Rumor")) lastSent = experiment.now
  })
  experiment.step(0, (machine) => machine.publish("topic", new Uint8Array(1)))
  // nodes that pull never stop, so the run ends after 8 rounds without a payload
  const endOfRun = () => lastSent + 8 * second
  while (experiment.now < endOfRun()) experiment.run({ until: endOfRun() })
  const report = combine(experiment.machines.flatMap((machine) => [...machine.reports().values()]))
  const copies = report.published * nodes
  return { residue: 1 - report.delivered / copies, traffic: report.payloadMessages / copies, delayLast: last }
}

type Row = readonly [k: number, residue: string, traffic: string, delayLast: string, runs: number]

const tables: ReadonlyArray<{
  readonly title: string
  readonly options: (k: number) => RumorMongering.Options
  readonly rows: ReadonlyArray<Row>
}> = [
  {
    title: "table 1 (push, feedback, counter)",
    options: (k) => ({ mode: "push", interest: "feedback", stop: "counter", k }),
    rows: [
      [1, "0.18", "1.7", "16.8", 12],
      [2, "0.037", "3.3", "16.9", 10],
      [3, "0.011", "4.5", "17.4", 10],
      [4, "0.0036", "5.6", "17.5", 10],
      [5, "0.0012", "6.7", "17.7", 10]
    ]
  },
  {
    title: "table 2 (push, blind, coin)",
    options: (k) => ({ mode: "push", interest: "blind", stop: "coin", k }),
    rows: [
      [1, "0.96", "0.04", "38", 40],
      [2, "0.20", "1.6", "33", 20],
      [3, "0.060", "2.8", "32", 12],
      [4, "0.021", "3.9", "32", 12],
      [5, "0.008", "4.9", "32", 12]
    ]
  },
  {
    title: "table 3 (pull, feedback, counter)",
    options: (k) => ({ mode: "pull", interest: "feedback", stop: "counter", k }),
    rows: [
      [1, "3.1e-2", "2.7", "17.6", 12],
      [2, "5.8e-4", "4.5", "15.4", 10],
      [3, "4.0e-6", "6.1", "14.0", 8]
    ]
  }
]

/**
 * Returns the uncertainty of a number printed in the paper: its rounding error plus its statistical error. The
 * statistical error is an estimate, because the paper does not state the number of runs.
 */
const printedError = (text: string, share: number): number => {
  const [digits = "", exponent = "0"] = text.split("e")
  const decimals = digits.includes(".") ? digits.length - digits.indexOf(".") - 1 : 0
  return 0.5 * 10 ** (Number(exponent) - decimals) + share * Number(text)
}

describe("rumor mongering among 1000 nodes", () => {
  for (const { options, rows, title } of tables) {
    for (const [k, expectedResidue, expectedTraffic, expectedLast, runs] of rows) {
      it(`reproduces ${title} of Demers et al. for k = ${k}`, () => {
        const results = Array.from({ length: runs }, (_, run) => spread(options(k), `tables/${run}`))
        const close = (name: keyof typeof results[number], text: string, share: number) => {
          const { error, mean } = estimate(results.map((result) => result[name]))
          // the last term allows a difference of one node in one run, because the measured mean cannot be more exact
          const margin = 4 * error + printedError(text, share) + 1 / nodes / runs
          assert.closeTo(mean, Number(text), margin, `${name} of ${mean} ±${error}`)
        }
        close("residue", expectedResidue, 0.02)
        close("traffic", expectedTraffic, 0.01)
        close("delayLast", expectedLast, 0.02)
      })
    }
  }
})
