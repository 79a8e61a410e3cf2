/** Runs the guide's sample for other test runners under `node:test`. */
import { assert, it } from "vitest"
import { read } from "../support/layout.ts"
import { runSync } from "../support/processes.ts"

const sample = /name="node:test"\n(.*?)```/su.exec(read("docs/reference/testing.md"))![1]!

const runTests = (code: string) => runSync(process.execPath, ["--input-type=module", "--eval", code])

it("the sample passes", () => {
  const { output, status } = runTests(sample)
  assert.strictEqual(status, 0, output)
  assert.include(output, "pass 1")
})

it("the sample fails with a false assertion", () => {
  const { output, status } = runTests(sample.replace(/assert\.equal\(.*\)/u, "assert.equal(1, 2)"))
  assert.strictEqual(status, 1, output)
  assert.include(output, "1 !== 2")
})
