// Prints the number of tests in a folder of vitest reports, and fails unless they passed.
// This file is JavaScript, because it must run on Node 20 even if the installation has failed.
import * as fs from "node:fs"

const folder = process.argv[2]
const reports = (fs.existsSync(folder) ? fs.readdirSync(folder) : [])
  .map((name) => JSON.parse(fs.readFileSync(`${folder}/${name}`, "utf8")))

// a test counts as skipped only if no report has a result for it
const results = new Map()
for (const { assertionResults: tests, name, status } of reports.flatMap((report) => report.testResults)) {
  for (const [index, test] of tests.entries()) {
    const key = `${name}:${index}`
    if (!["passed", "failed"].includes(results.get(key))) results.set(key, test.status)
  }
  // a file can fail before its first test
  if (status === "failed" && tests.every((test) => test.status !== "failed")) results.set(name, "failed")
}

const count = (status) => [...results.values()].filter((result) => result === status).length
const [passed, failed] = [count("passed"), count("failed")]
const skipped = results.size - passed - failed
const summary = `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`
process.stdout.write(`${reports.length === 0 ? "no test ran" : summary}\n`)
process.exitCode = passed > 0 && reports.every((report) => report.success) ? 0 : 1
