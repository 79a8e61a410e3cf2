/**
 * A _recipe_ is a sample or a piece of advice in a guide. The tests in this folder follow each recipe on simulated nodes,
 * with a partition and a restart, and check that the result is what the application meant. They load the samples from
 * the guides, so a change of a guide changes the code under test.
 */
import type { Simulation } from "@effect-gossip/testkit"
import { assert } from "@effect/vitest"
import { Console, Effect, Layer } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { extract } from "../../support/doctest.ts"
import { root } from "../../support/processes.ts"

/**
 * Imports constants and classes from the only sample of a page that contains the text `marker`.
 *
 * The simulator starts the nodes, so this function leaves out the end of a program, from `const Main` or `it.simulation` on.
 * For the same reason, `NodeGossip.layer` only returns its options, which a test can then pass to the simulator.
 */
export const loadSample = async <Exports>(
  page: string,
  marker: string,
  names: ReadonlyArray<keyof Exports & string>
): Promise<Exports> => {
  const samples = extract(page, fs.readFileSync(path.join(root, page), "utf8"))
    .filter(({ code }) => code.includes(marker))
  assert.lengthOf(samples, 1, `the samples of ${page} that contain "${marker}"`)
  const { code, line } = samples[0]!
  const definitions = code
    .replace(/^(const Main = |it\.simulation\()[^]*/m, "")
    .replace(`import { NodeGossip } from "@effect-gossip/node"`, "const NodeGossip = { layer: (options) => options }")

  // Only a module below `add-ons` can import the packages of the add-ons.
  const folder = path.join(root, page.startsWith("add-ons/") ? "add-ons" : "", "build/recipes")
  const module = path.join(folder, `${page.replaceAll(/[/.]/g, "_")}_${line}.ts`)
  fs.mkdirSync(path.dirname(module), { recursive: true })
  fs.writeFileSync(module, `${definitions}\nexport { ${names.join(", ")} }\n`)
  return import(/* @vite-ignore */ module)
}

/** Three nodes, each of which is a seed node, so that any of them can restart. */
export const threeNodes = { nodes: 3, gossip: { seeds: ["n0", "n1", "n2"] } }

/** Waits until the nodes agree on the members, and then gives them time to exchange their data. */
export const settle = Effect.fnUntraced(function*<R>(sim: Simulation.Simulation<R>) {
  yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "100 millis" })
  yield* sim.advance("10 seconds")
})

export const crashAndStart = <R>(sim: Simulation.Simulation<R>, name: string) =>
  Effect.andThen(sim.crash(name), sim.start(name))

/** Asserts that a read has the expected result at each running node. */
export const assertEverywhere = Effect.fnUntraced(function*<R, A, E, R2>(
  sim: Simulation.Simulation<R>,
  read: Effect.Effect<A, E, R2>,
  expected: NoInfer<A>
) {
  for (const name of sim.running()) assert.deepStrictEqual(yield* sim.on(name, read), expected, `at ${name}`)
})

const recorderOf = (lines: Array<string>) => ({ ...console, log: (line: unknown) => void lines.push(String(line)) })

/** Returns the option `layer` for an application that prints, and a function that returns the lines of a node's latest process. */
export const recordLines = <A, R>(app: Layer.Layer<A, never, R>) => {
  const lines = new Map<string, Array<string>>()
  const layer = ({ name }: { readonly name: string }) =>
    Layer.provide(
      app,
      Layer.sync(Console.Console, () => {
        lines.set(name, [])
        return recorderOf(lines.get(name)!)
      })
    )
  return { layer, linesOf: (name: string): Array<string> => lines.get(name)! }
}

/** Runs a program in the background of a node. Returns the array to which the program prints its lines. */
export const runInBackground = Effect.fnUntraced(function*<R, E, R2>(
  sim: Simulation.Simulation<R>,
  name: string,
  program: Effect.Effect<unknown, E, R2>
) {
  const lines: Array<string> = []
  yield* sim.on(name, Effect.forkScoped(Effect.provideService(program, Console.Console, recorderOf(lines))))
  return lines
})
