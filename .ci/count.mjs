// Prints the number of tests in a folder of vitest reports, and fails unless they passed.
// This file imports no package, because it must run even if the installation has failed.
import * as fs from "node:fs"

const folder = process.argv[2]
const reports = (fs.existsSync(folder) ? fs.readdirSync(folder) : [])
  .map((name) => JSON.parse(fs.readFileSync(`${folder}/${name}`, "utf8")))

const results = reports.flatMap((report) => report.testResults).flatMap(({ assertionResults, status }) => {
  const tests = assertionResults.map((test) => test.status)
  // a file can fail before its first test
  return status === "failed" && !tests.includes("failed") ? [...tests, "failed"] : tests
})

const count = (status) => results.filter((result) => result === status).length
const [passed, failed] = [count("passed"), count("failed")]
const skipped = results.length - passed - failed
const summary = `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`
process.stdout.write(`${reports.length === 0 ? "no test ran" : summary}\n`)
process.exitCode = passed > 0 && reports.every((report) => report.success) ? 0 : 1
