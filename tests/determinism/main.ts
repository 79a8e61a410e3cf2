/**
 * `pnpm determinism`: runs one cluster for each seed and prints the trace hash of each run, then one hash of them all.
 *
 * The last hash must equal the one in `golden.txt` on every machine.
 */
import { createHash } from "node:crypto"
import * as fs from "node:fs"
import * as path from "node:path"
import { parseArgs } from "node:util"
import { traceHash } from "./cluster.ts"

/**
 * This file has one line for each seed count in `checked`. A line contains the count and the combined hash of those
 * runs.
 */
const golden = path.join(import.meta.dirname, "golden.txt")
const checked = [20, 100]

const { values } = parseArgs({
  options: {
    /** Writes `golden.txt`. */
    update: { type: "boolean", default: false },
    /** Runs the last seed first, to show that a run does not depend on earlier runs in its process. */
    reverse: { type: "boolean", default: false },
    /** Number of seeds. */
    seeds: { type: "string", default: "100" }
  }
})

const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => index + 1)
const hashes = new Map((values.reverse ? seeds.toReversed() : seeds).map((seed) => [seed, traceHash(seed)]))
const lines = seeds.map((seed) => `${seed} ${hashes.get(seed)}\n`)
const combined = (count: number): string =>
  `${count} ${createHash("sha256").update(lines.slice(0, count).join("")).digest("hex")}`
const last = combined(seeds.length)
process.stdout.write(`${lines.join("")}${last}\n`)

if (values.update) {
  fs.writeFileSync(golden, checked.map((count) => `${combined(count)}\n`).join(""))
} else if (!fs.existsSync(golden) || !fs.readFileSync(golden, "utf8").split("\n").includes(last)) {
  console.error(
    "The runs differ from those in tests/determinism/golden.txt. If you changed behaviour on purpose, run:\n" +
      "  pnpm determinism --update"
  )
  process.exitCode = 1
}
