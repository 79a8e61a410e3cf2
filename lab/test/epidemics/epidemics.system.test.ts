import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { messagesPerExchange } from "../../src/epidemics/antiEntropy.ts"
import * as Contenders from "../../src/epidemics/contenders.ts"
import { estimate, figures, linkComparisons, showEstimate } from "../../src/epidemics/figures.ts"
import { lastRounds } from "../../src/epidemics/lastRounds.ts"
import * as Plots from "../../src/epidemics/plots.ts"
import * as Published from "../../src/epidemics/published.ts"
import type { Cell } from "../../src/epidemics/runs.ts"
import * as Spatial from "../../src/epidemics/spatial.ts"
import * as Spread from "../../src/epidemics/spread.ts"
import type { StrategySetting } from "../../src/epidemics/strategies.ts"
import * as Theory from "../../src/epidemics/theory.ts"
import { runCommand } from "../support/runCommand.ts"
import { checkSvg } from "../support/svg.ts"

const modes = ["push", "pull", "pushPull"] as const

/** Runs a setting with `count` different seeds. */
const runs = (
  setting: Partial<Spread.Setting> & { readonly nodes: number; readonly strategy: StrategySetting },
  count: number
) => Array.from({ length: count }, (_, run) => Spread.observe({ ...Spread.defaults, ...setting }, `test/${run}`))

const cell = <Key extends { readonly nodes: number }>(
  key: Key,
  setting: Omit<Partial<Spread.Setting>, "nodes" | "strategy"> & { readonly strategy: StrategySetting },
  count: number
): Cell<Key> => {
  const these = runs({ ...setting, nodes: key.nodes }, count)
  return { ...key, runs: these, figures: figures(these, key.nodes) }
}

const rumor = (
  options: Extract<StrategySetting, { readonly name: "rumor-mongering" }>["options"]
): StrategySetting => ({
  name: "rumor-mongering",
  options: { eager: false, ...options }
})

const simple = (mode: Theory.Mode) => ({
  strategy: { name: "none" } as const,
  antiEntropy: { mode, settling: 0 },
  untilAllKnow: true
})

describe("runs of an epidemic", () => {
  it("a run has the same result for the same seed, and a different result for another seed", () => {
    for (const timing of ["synchronous", "asynchronous"] as const) {
      const setting = { ...Spread.defaults, nodes: 60, timing, loss: 0.1, strategy: rumor({ mode: "pushPull" }) }
      const once = Spread.observe(setting, "a")
      assert.deepStrictEqual(Spread.observe(setting, "a"), once)
      assert.notDeepEqual(Spread.observe(setting, "b"), once)
    }
  })

  it("a run counts rounds from the moment of publication, and counts messages until the rumor stops spreading", () => {
    const [run] = runs({ nodes: 2, strategy: rumor({ k: 3 }) }, 1)
    assert.deepStrictEqual(
      { ...run, payloadBytes: 0, controlBytes: 0, milestones: [] },
      {
        heard: 2,
        // one payload was new to its receiver, and each of the two nodes sent three redundant ones
        payload: 7,
        redundant: 6,
        control: 7,
        payloadBytes: 0,
        controlBytes: 0,
        busiest: 7,
        delayAverage: 1,
        delayLast: 1,
        hops: 1,
        curve: run!.curve,
        milestones: []
      }
    )
    assert.deepStrictEqual(run!.curve.slice(0, 3), [1, 2, 2])
    assert.strictEqual(run!.milestones.length, Spread.milestoneSteps + 1)
    assert.deepStrictEqual([run!.milestones[25], run!.milestones[26]], [0, 1])
  })

  it("a run has nearly the same result if the rounds of the nodes start at different times", () => {
    const spread = (timing: Spread.Timing) => figures(runs({ nodes: 500, timing, strategy: rumor({ k: 2 }) }, 10), 500)
    const [synchronous, asynchronous] = [spread("synchronous"), spread("asynchronous")]
    assert.closeTo(asynchronous.residue, synchronous.residue, 0.01)
    assert.closeTo(asynchronous.traffic, synchronous.traffic, 0.15)
    assert.isBelow(asynchronous.delayLast, synchronous.delayLast)
  })

  it("a run needs less than ten seconds of CPU time for 10,000 nodes", () => {
    const before = process.cpuUsage()
    const [run] = runs({ nodes: 10_000, strategy: { name: "push-then-pull", options: {} } }, 1)
    const { system, user } = process.cpuUsage(before)
    assert.strictEqual(run!.heard, 10_000)
    assert.isBelow(user + system, 10_000_000)
  })
})

describe("figures", () => {
  it("the figures are means with standard errors", () => {
    const { error, mean } = estimate([1, 2, 3, 4])
    assert.strictEqual(mean, 2.5)
    assert.closeTo(error, Math.sqrt(5 / 3) / 2, 1e-12)
    assert.deepStrictEqual(estimate([7]), { mean: 7, error: 0 })
    const all = figures(runs({ nodes: 50, strategy: rumor({ k: 1 }) }, 20), 50)
    assert.closeTo(all.residue, 0.18, 0.06)
    assert.isAbove(all.incompleteRuns, 15)
    assert.strictEqual(all.curve[0], 0.02)
    assert.closeTo(all.curve.at(-1)!, 1 - all.residue, 1e-6)
    assert.match(showEstimate({ mean: all.residue, error: all.standardErrors.residue }), /^0\.\d+ ±0\.\d+$/)
  })
})

describe("simple epidemics", () => {
  const cells = new Map(modes.map((mode) => [mode, cell({ nodes: 1000, mode }, simple(mode), 20)]))

  for (const mode of modes) {
    it(`simple epidemics take the number of rounds that theory predicts, with ${mode}`, () => {
      const { delayLast, residue } = cells.get(mode)!.figures
      const theory = Theory.rounds(mode, 1000)
      assert.strictEqual(residue, 0)
      assert(delayLast > theory - 1 && delayLast < theory + 2, `${delayLast} rounds, ${theory} by theory`)
    })

    it(`simple epidemics reduce the share of nodes without the rumor as the recurrence predicts, with ${mode}`, () => {
      // two runs rarely have the same share, so compare the mean difference over all runs
      const steps = cells.get(mode)!.runs.flatMap(({ curve }) =>
        curve.slice(0, -1).map((heard, at) => [1 - heard / 1000, 1 - curve[at + 1]! / 1000] as const)
      ).filter(([p]) => p > 0 && p < 0.5)
      const { error, mean } = estimate(steps.map(([p, next]) => next - Theory.next(mode, p, 1000)))
      assert.isAtMost(Math.abs(mean), 4 * error, `${mean} ±${error} off`)
      assert.isBelow(error, 0.003)
    })

    it(`simple epidemics need the theoretical number of messages per exchange, with ${mode}`, () => {
      assert.strictEqual(messagesPerExchange(mode), { push: 1, pull: 2, pushPull: 3 }[mode])
    })
  }

  it("in the last rounds, the share of nodes without the rumor decreases as the recurrence predicts", () => {
    const steps = lastRounds(cells.get("push")!)
    assert.isAbove(steps.length, 3)
    for (const { error, next, p, recurrence } of steps) {
      assert(p <= 0.5 && next < p)
      assert.closeTo(next, recurrence, 5 * error + 0.002)
    }
  })
})

describe("direct mail", () => {
  it("misses nodes if messages are lost, but reaches all nodes when combined with anti-entropy", () => {
    const alone = figures(runs({ nodes: 500, loss: 0.1, strategy: { name: "direct-mail", options: {} } }, 20), 500)
    assert.closeTo(alone.residue, 0.1, 4 * alone.standardErrors.residue + 0.001)
    assert.strictEqual(alone.traffic, 499 / 500)
    const backed = figures(
      runs({
        nodes: 500,
        loss: 0.1,
        strategy: { name: "direct-mail", options: {} },
        antiEntropy: { mode: "pushPull", settling: 1 }
      }, 20),
      500
    )
    assert.strictEqual(backed.residue, 0)
    assert.strictEqual(backed.incompleteRuns, 0)
  })
})

describe("push-then-pull", () => {
  for (const pull of ["announced", "always"] as const) {
    it(`sends hardly more than one payload per node and reaches all nodes, with pull: ${pull}`, () => {
      for (const [nodes, count] of [[100, 40], [1000, 6]] as const) {
        const all = figures(
          runs({ nodes, strategy: { name: "push-then-pull", options: { pull } } }, count),
          nodes
        )
        assert.strictEqual(all.residue, 0)
        assert.isAtMost(all.traffic, 1.03)
        const theory = Theory.pushThenPullRounds(pull, nodes)
        assert(all.delayLast > theory - 1 && all.delayLast < theory + 4, `${all.delayLast} rounds, ${theory} by theory`)
      }
    })
  }

  it("sends about a tenth of the payloads that the median-counter algorithm sends", () => {
    const all = figures(runs({ nodes: 500, strategy: { name: "median-counter", options: {} } }, 5), 500)
    assert.strictEqual(all.residue, 0)
    assert(all.traffic > 8 && all.traffic < 13, `${all.traffic}`)
    assert.closeTo(all.delayLast, Theory.rounds("pushPull", 500), 2)
  })

  it("sends about a twelfth of the payloads that our model of memberlist sends", () => {
    const all = figures(runs({ nodes: 100, strategy: { name: "piggyback", options: { eager: false } } }, 10), 100)
    assert.strictEqual(all.traffic, 12)
    assert.isBelow(all.residue, 0.001)
  })
})

describe("nodes in a ring", () => {
  it("nodes in a ring need n - 1 rounds to spread a rumor, and half of that with push-pull", () => {
    const ring = { selection: "ring" as const, nodes: 50 }
    const [mail] = runs({ ...ring, strategy: rumor({ interest: "blind", k: 1 }) }, 1)
    assert.deepStrictEqual([mail!.delayLast, mail!.payload], [Theory.ringBound(50), 50])
    for (const mode of ["push", "pull"] as const) {
      assert.strictEqual(runs({ ...ring, ...simple(mode) }, 1)[0]!.delayLast, Theory.ringBound(50))
    }
    // with push-pull, the rumor spreads in both directions
    assert.strictEqual(runs({ ...ring, ...simple("pushPull") }, 1)[0]!.delayLast, 25)
  })
})

describe("two networks that share one link", () => {
  it("a preference for near peers relieves the link between two networks, and costs a few rounds", () => {
    const [uniform, near] = (["uniform", "by distance"] as const).map((choice) => {
      const all = runs(Spatial.settingOf({ nodes: 220, remote: 40, choice }), 15)
      return { ...figures(all, 220), link: linkComparisons(all).mean }
    })
    // the paper's formula for a uniform choice
    assert.closeTo(uniform!.link, 2 * 180 * 40 / 220, 3)
    assert.closeTo(near!.link, 2, 1)
    assert.strictEqual(near!.incompleteRuns, 0)
    assert(near!.delayLast > uniform!.delayLast && near!.delayLast < 2 * uniform!.delayLast, `${near!.delayLast}`)
  })

  it.live("`pnpm lab spatial` prints both choices beside the published values", () =>
    Effect.gen(function*() {
      const flags = ["spatial", "--local", "20", "--remote", "5", "--runs", "3", "--threads", "1"]
      assert.match((yield* runCommand(...flags)).stdout, /^uniform .* 75\.7 .* 7\.8\nby distance .* 2\.4 .* 13\.3$/m)
      const { cells: [uniform, near] } = JSON.parse((yield* runCommand(...flags, "--json")).stdout)
      assert.isAbove(uniform.linkComparisons.mean, near.linkComparisons.mean)
    }))
})

/** Settings of rumor mongering as the papers describe it. */
const plain = {
  connectionLimit: 0,
  hunting: 0,
  eager: false,
  selection: "uniform",
  loss: 0,
  timing: "synchronous"
} as const

describe("published results", () => {
  it("the published results can be looked up by the parameters of a setting", () => {
    const key = { ...plain, nodes: 1000, mode: "pull", interest: "feedback", stop: "counter", k: 2 } as const
    assert.strictEqual(Published.publishedOf(key)?.residue, 5.8e-4)
    assert.strictEqual(Published.publishedOf(key)?.table, 3)
    assert.strictEqual(Published.publishedOf({ ...key, nodes: 999 }), undefined)
    assert.strictEqual(Published.publishedOf({ ...key, k: 9 }), undefined)
    assert.strictEqual(Published.publishedOf({ ...key, mode: "pushPull" }), undefined)
    for (
      const variation of [
        { timing: "asynchronous" },
        { loss: 0.1 },
        { eager: true },
        { connectionLimit: 1 },
        { selection: "ring" }
      ] as const
    ) assert.strictEqual(Published.publishedOf({ ...key, ...variation }), undefined)
    assert.strictEqual(Published.tables.length, 3)
  })
})

describe("plots", () => {
  it.effect("the plots are well-formed SVG", () =>
    Effect.gen(function*() {
      const key = { ...plain, nodes: 1000, mode: "push", interest: "feedback", stop: "counter" } as const
      const ks = [1, 2].flatMap((k) =>
        (["synchronous", "asynchronous"] as const).map((timing) => // pretend that these are the paper's 1,000 nodes
        ({ ...cell({ nodes: 60 }, { timing, strategy: rumor({ k }) }, 3), ...key, k, timing }))
      )
      checkSvg(yield* Plots.rumor(ks), "synchronous", "asynchronous", "published")
      checkSvg(yield* Plots.rumor(ks.slice(0, 2)), "synchronous", "asynchronous")
      checkSvg(
        yield* Plots.antiEntropy(
          modes.flatMap((mode) => [20, 60].map((nodes) => cell({ nodes, mode }, simple(mode), 12)))
        ),
        "push-pull"
      )
      checkSvg(yield* Plots.antiEntropy([cell({ nodes: 20, mode: "pull" as const }, simple("pull"), 1)]), "pull")
      checkSvg(
        yield* Plots.directMail(
          [false, true].flatMap((antiEntropy) =>
            [0, 0.2].map((loss) =>
              cell(
                { nodes: 20, loss, antiEntropy },
                {
                  loss,
                  strategy: { name: "direct-mail", options: {} },
                  antiEntropy: antiEntropy ? { mode: "pushPull", settling: 1 } : undefined
                },
                2
              )
            )
          )
        ),
        "with anti-entropy"
      )
      const announced = [20, 60].map((nodes) =>
        cell({ nodes, variant: "announced" as const }, { strategy: { name: "push-then-pull", options: {} } }, 2)
      )
      checkSvg(yield* Plots.pushThenPull(announced), "PushThenPull")
      checkSvg(
        yield* Plots.pushThenPull([
          ...announced,
          cell(
            { nodes: 20, variant: "median-counter" as const },
            { strategy: { name: "median-counter", options: {} } },
            2
          )
        ]),
        "MedianCounter"
      )
      checkSvg(
        yield* Plots.ring([
          cell({ nodes: 10, mode: "mail" as const }, { selection: "ring", strategy: rumor({ interest: "blind" }) }, 1),
          cell({ nodes: 10, mode: "pull" as const }, { selection: "ring", ...simple("pull") }, 1)
        ]),
        "told once",
        "pull"
      )
      const spatial = { nodes: 10, remote: 3, choice: "uniform" } as const
      checkSvg(yield* Plots.spatial([cell(spatial, Spatial.settingOf(spatial), 1)]), "75.7")
      checkSvg(
        yield* Plots.compare(
          Contenders.names.flatMap((strategy) =>
            [0, 0.1].map((loss) =>
              cell(
                { nodes: 30, strategy, loss },
                { loss, timing: "asynchronous", strategy: Contenders.get(strategy).setting(true) },
                2
              )
            )
          )
        ),
        ...Contenders.names.map((name) => Contenders.get(name).title)
      )
    }))
})

describe("pnpm lab", () => {
  const common = ["nodes", "runs", "seed", "residue", "traffic", "redundant", "control", "delayAverage", "delayLast"]

  for (
    const [command, also] of [
      [["rumor", "--k", "2"], ["published", "k", "mode", "interest", "stop"]],
      [["anti-entropy", "--mode", "pull", "--nodes", "50"], ["theory", "messagesPerExchange", "lastRounds"]],
      [["direct-mail", "--loss", "0.2", "--nodes", "50"], ["withAntiEntropy"]],
      [["push-then-pull", "--nodes", "50"], ["theory"]],
      [["ring", "--nodes", "20"], ["bound"]],
      [["compare", "--strategies", "memberlist", "--nodes", "30"], []]
    ] as const
  ) {
    it.live(`${command[0]} prints one JSON object to standard output, and its progress to standard error`, () =>
      Effect.gen(function*() {
        const flags = ["--runs", "3", "--seed", "a", "--threads", "1", "--json"]
        const { isSuccess, stderr, stdout } = yield* runCommand(...command, ...flags)
        assert.isTrue(isSuccess, stderr)
        assert.match(stdout, /^\{.*\}$/)
        assert.match(stderr, /of \d+ runs, \d+ s/)
        const figures = JSON.parse(stdout)
        for (const name of [...common, "incompleteRuns", "standardErrors", ...also]) assert.property(figures, name)
        assert.deepStrictEqual([figures.runs, figures.seed], [3, "a"])
      }))
  }

  it.live("compare says that its row memberlist is our model", () =>
    Effect.gen(function*() {
      const flags = ["--strategies", "memberlist", "--nodes", "10", "--runs", "1", "--threads", "1"]
      assert.match((yield* runCommand("compare", ...flags)).stdout, /^memberlist \(our model\) /m)
    }))

  // `TEST_SEED` does not reach worker threads
  it.live(
    "prints one object per setting, and the result does not depend on the number of threads",
    () =>
      Effect.gen(function*() {
        const flags = ["rumor", "--nodes", "100", "--k", "1,2", "--runs", "50", "--json"]
        const one = yield* runCommand(...flags, "--threads", "1")
        assert.strictEqual((yield* runCommand(...flags, "--threads", "2")).stdout, one.stdout)
        const { cells } = JSON.parse(one.stdout)
        assert.deepStrictEqual(cells.map(({ k, runs }: { k: number; runs: number }) => [k, runs]), [[1, 50], [2, 50]])
        assert.isAbove(cells[0].residue, cells[1].residue)
      }),
    { tags: "pinned-seed" }
  )

  it.live("explains what is wrong with invalid arguments", () =>
    Effect.gen(function*() {
      const { isSuccess, stderr, stdout } = yield* runCommand("anti-entropy", "--mode", "shout")
      assert.isFalse(isSuccess)
      assert.include(stdout + stderr, "some of push, pull, pushPull")
      const plotted = yield* runCommand("ring", "--plot", "no/such/folder/ring.svg")
      assert.include(plotted.stdout + plotted.stderr, "a file in a folder that exists")
    }))
})
