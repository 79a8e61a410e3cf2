/**
 * Tests that the same seed gives the same run in different processes: the trace hashes must be equal. The processes
 * differ in the version of Node.js, the engine's seeds and optimizations, the time zone, the language, and the order of
 * the runs.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, beforeAll, describe, it } from "vitest"
import { fromTool } from "../../scripts/tools/fromTool.ts"
import { root, runSync, startCommand } from "../support/processes.ts"

const directory = path.join(root, "tests/determinism")
const seeds = process.env["TEST_SCALE"] === "true" ? 100 : 20

interface Process {
  readonly name: string
  readonly node: string
  readonly flags: ReadonlyArray<string>
  readonly arguments?: ReadonlyArray<string>
  readonly environment: Readonly<Record<string, string>>
}

const present = process.execPath
const oldest = fromTool("consumer", "oldest-node/bin/node")

const processes: ReadonlyArray<Process> = [
  {
    name: "this Node.js",
    node: present,
    flags: ["--hash-seed=1", "--random-seed=1", "--no-opt"],
    environment: { TZ: "UTC", LC_ALL: "C" }
  },
  {
    name: "this Node.js, backwards, with other seeds and optimizations of the engine",
    node: present,
    flags: ["--hash-seed=2", "--random-seed=2", "--always-sparkplug", "--gc-interval=2000"],
    arguments: ["--reverse"],
    environment: { TZ: "Asia/Kathmandu", LC_ALL: "tr_TR.UTF-8" }
  },
  { name: "the oldest supported Node.js", node: oldest, flags: [], environment: {} }
]

/** Returns the lines that a process prints: one hash for each seed, and one hash of all runs. */
const run = Effect.fnUntraced(
  function*({ arguments: args = [], environment, flags, node }: Process) {
    const argv = [...flags, path.join(directory, "main.ts"), "--seeds", String(seeds), ...args]
    const child = yield* startCommand(node, argv, { env: { NODE_OPTIONS: "", ...environment } })
    yield* child.ended
    const lines = (yield* child.stdout).trim().split("\n")
    // the process also fails if its hash differs from `golden.txt`, but another test checks this
    return lines.length === seeds + 1 ? lines : yield* child.failure
  },
  Effect.scoped,
  Effect.provide(NodeServices.layer)
)

describe(`${seeds} seeds`, () => {
  let printed: ReadonlyArray<ReadonlyArray<string>> = []
  beforeAll(async () => {
    printed = await Effect.runPromise(Effect.forEach(processes, run, { concurrency: "unbounded" }))
  }, 600_000)

  it("the simulation also runs on Node.js 26.0", () => {
    assert.strictEqual(runSync(oldest, ["--version"]).stdout.trim(), "v26.0.0")
  })

  it("different seeds give different traces", () => {
    const hashes = printed[0]!.slice(0, seeds).map((line) => line.split(" ")[1])
    assert.strictEqual(new Set(hashes).size, seeds)
  })

  for (const [index, { name }] of processes.entries()) {
    if (index === 0) continue
    it(`each seed gives the same hash on ${name} as on ${processes[0]!.name}`, () => {
      assert.deepStrictEqual(printed[index], printed[0])
    })
  }

  it("each seed gives the same hash as on the machine that wrote `golden.txt`", () => {
    assert.include(
      fs.readFileSync(path.join(directory, "golden.txt"), "utf8").split("\n"),
      printed[0]!.at(-1),
      "the runs have changed: if that is on purpose, run `pnpm determinism --update`"
    )
  })
})
