/** Measures the error of push-sum after each round, with and without loss: `node lab/src/pushSum.ts --help`. */
import { LocalNode } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Array, Console, Effect, FileSystem, Number, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { interval, pushSum, roundsPerEpoch } from "../../examples/average/pushSum.ts"
import { colored, render } from "./shared/plot.ts"

const nodes = 64
const seeds = [1, 2, 3, 4, 5]
const losses = { "no loss": 0, "1% loss": 0.01, "10% loss": 0.1 }

/** Returns the largest relative error of any node, for each round of the first epoch. */
const measure = (loss: number, seed: number) =>
  Simulation.runSync({ nodes, seed }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
      yield* sim.network.setLink("all", "all", { loss })
      const attached = yield* Effect.forEach(
        sim.nodes,
        ({ name }, index) => sim.on(name, LocalNode.LocalNode.use((node) => node.attach(pushSum(() => index))))
      )
      const mean = (nodes - 1) / 2
      const error = () => Math.max(...attached.map(({ machine }) => Math.abs(machine().estimate() - mean) / mean))
      // Measure between two rounds, when no message is in flight.
      yield* sim.advance(interval / 2)
      return yield* Effect.replicateEffect(Effect.tap(Effect.sync(error), () => sim.advance(interval)), roundsPerEpoch)
    }))

const plot = (values: ReadonlyArray<object>) =>
  render({
    title: `Push-sum among ${nodes} nodes`,
    width: 560,
    height: 280,
    padding: 12,
    data: { values },
    mark: { type: "line", strokeWidth: 2.5 },
    encoding: {
      x: { field: "round", type: "quantitative", title: `round of ${interval} ms` },
      y: {
        field: "error",
        type: "quantitative",
        title: "largest relative error of a node",
        scale: { type: "log" },
        axis: { format: "~%", values: Array.makeBy(9, (power) => 10 ** -power) }
      },
      color: colored("series", Object.keys(losses))
    }
  })

const flags = { file: Flag.String("plot").pipe(Flag.withDescription("Write the plot to this SVG file"), Flag.optional) }

Command.make(
  "pushSum",
  flags,
  Effect.fnUntraced(function*({ file }) {
    const points = Object.entries(losses).flatMap(([series, loss]) => {
      const runs = seeds.map((seed) => measure(loss, seed))
      return Array.makeBy(roundsPerEpoch, (index) => ({
        series,
        round: index + 1,
        error: Number.sumAll(runs.map((errors) => errors[index]!)) / seeds.length
      }))
    })
    for (const { error, round, series } of points.filter(({ round }) => round % 10 === 0)) {
      yield* Console.log(`${series.padStart(8)}  round ${round}  ${(100 * error).toPrecision(2)}%`)
    }
    const fs = yield* FileSystem.FileSystem
    if (Option.isSome(file)) yield* fs.writeFileString(file.value, yield* plot(points))
  })
).pipe(Command.run({ version: "0.1.0" }), Effect.provide(NodeServices.layer), NodeRuntime.runMain)
