import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { runCommand } from "../support/runCommand.ts"

type Cell = Readonly<Record<"fanOut" | "nodes" | "hopsMax" | "theory" | "busiest" | "residue", number>>

const hops = (...flags: ReadonlyArray<string>) =>
  Effect.map(
    runCommand("hops", ...flags, "--threads", "1", "--json"),
    ({ stdout }): ReadonlyArray<Cell> => JSON.parse(stdout).cells
  )

it.live("an update needs log n / log fan-out hops, within one hop", () =>
  Effect.gen(function*() {
    const cells = yield* hops("--nodes", "30,1000", "--fanOut", "2,5,64")
    assert.lengthOf(cells, 6)
    for (const { fanOut, hopsMax, nodes, residue, theory } of cells) {
      assert.strictEqual(residue, 0)
      assert.closeTo(fanOut ** theory, nodes, 1e-6)
      assert.closeTo(hopsMax, theory, 1)
    }
  }))

it.live("a central sender needs one hop, but sends a message to each node", () =>
  Effect.gen(function*() {
    const [central, shared] = yield* hops("--nodes", "200", "--fanOut", "199,5")
    assert.strictEqual(central!.hopsMax, 1)
    assert.isAtLeast(central!.busiest, 199)
    assert.isAtMost(shared!.busiest, 8)
  }))
