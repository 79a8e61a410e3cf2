/** Tests the report of a failed simulation, and the progress of a search. The simulation runs in a separate vitest process. */
import { assert, describe, it } from "@effect/vitest"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { root, runSync } from "../../../tests/support/processes.ts"

/**
 * Runs a file of `fixtures`: the tests with this name, or all tests. Returns the report of each failure, and the whole
 * output.
 */
const runFile = (file: string, name = "", replay?: string) => {
  const directory = mkdtempSync(join(tmpdir(), "gossip-vitest-"))
  const { output } = runSync(
    join(root, "node_modules/.bin/vitest"),
    ["run", file, "--root", join(import.meta.dirname, "fixtures"), "-t", name],
    { cwd: directory, env: { SIMULATION_REPLAY: replay } }
  )
  const failures = output.split(/^ FAIL {2}/m).slice(1).map((report) => {
    const timeline = /timeline: (\S+\.svg)/.exec(report)?.[1]
    return {
      report,
      svg: timeline === undefined ? undefined : readFileSync(join(directory, timeline), "utf8"),
      replay: /replay: SIMULATION_REPLAY='(.*)' vitest run (\S+) -t (.*)/.exec(report)
    }
  })
  rmSync(directory, { recursive: true })
  return { output, failures }
}

const run = (name?: string, replay?: string) => runFile("failing.test.ts", name, replay)

describe("the report of a failed simulation", () => {
  // run all failing tests in one process, which is faster
  const { failures: [assertion, testClock, search, inSuite, withSameTitle], output } = run()

  it("a skipped simulation does not run", () => {
    assert.match(output, /Tests +5 failed \| 1 skipped/)
  })

  it("two tests with the same title each have their own picture", () => {
    assert.include(inSuite!.svg, "the cart is lost")
    assert.include(withSameTitle!.svg, "the stock is lost")
  })

  it("the report contains the error, the seed, the faults, a replay command and a timeline", () => {
    const { svg, replay, report } = assertion!
    assert.include(report, "expected 2 to equal 3")
    assert.include(report, "with seed 42 and these faults:")
    assert.include(report, "at 1 s  n1 is paused for 1 s")
    assert.include(report, "0 s  ✗ the test fails: expected 2 to equal 3")
    assert.strictEqual(
      replay?.[1],
      "{\"seed\":42,\"faults\":[{\"_tag\":\"Pause\",\"at\":1000,\"for\":1000,\"node\":\"n1\"}]}"
    )
    assert.strictEqual(replay?.[2], "failing.test.ts")
    assert.strictEqual(replay?.[3], "'^it'\\''s a failing assertion$'")
    assert.include(svg, "<svg")
  })

  it("the report has the same form with `TestClock`", () => {
    const { replay, report } = testClock!
    assert.include(report, "expected 2 to equal 3")
    assert.include(report, "with seed 7")
    assert.strictEqual(replay?.[1], "{\"seed\":7,\"faults\":[]}")
  })

  it("the report contains the smallest failing schedule that the search has found, and this schedule can be replayed", () => {
    const { svg, replay, report } = search!
    assert.match(report, /invariant "all run" is violated after [\d.]+ s: one does not/)
    assert.match(report, /smallest schedule that still fails/)
    assert.match(report, /at 5 s {2}n\d crashes/)
    assert.include(svg, "<svg")
    const [again] = run("a failing search", replay![1]!).failures
    assert.include(again!.report, "invariant \"all run\" is violated after 5 s: one does not")
    assert.notInclude(again!.report, "smallest schedule")
    assert.strictEqual(again!.replay?.[1], replay![1])
    assert.include(run("a failing search", "{\"seed\":1,\"faults\":[]}").output, "1 passed")
  })

  it("the replay command runs a test inside `describe`, and no other test", ({ onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), "gossip-vitest-"))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const command = inSuite!.replay![0].replace("replay: ", "")
    const { output } = runSync("sh", ["-c", `PATH="$BIN:$PATH"; ${command} --root "$FIXTURES"`], {
      cwd: directory,
      env: { BIN: join(root, "node_modules/.bin"), FIXTURES: join(import.meta.dirname, "fixtures") }
    })
    assert.include(output, "the cart is lost")
    assert.match(output, /Tests +1 failed \| 5 skipped/)
  })

  it("the report explains what is wrong with an invalid replay token", () => {
    assert.include(
      run("a failing search", "seed 1").output,
      "expected the text that a failed run prints after \"replay:\""
    )
  })
})

describe("the progress of a search", () => {
  const { output } = runFile("slow.test.ts")

  it("does not appear in the first 10 s", () => {
    assert.notInclude(output, `the search "a short search"`)
  })

  it("appears about every 10 s", () => {
    assert.deepStrictEqual(output.match(/^the search "a long search".*/gm), [
      `the search "a long search" has run for 12 s, and has passed 3 of 7 runs`,
      `the search "a long search" has run for 24 s, and has passed 6 of 7 runs`
    ])
  })

  it("appears before the search ends, with a command that replays the failure", () => {
    assert.include(output, `the search "an endless search" has run for 12 s. Run 1 has failed`)
    assert.include(output, "the search has tried 2 simpler schedules so far")
    const [, token] = /^replay: SIMULATION_REPLAY='(.*)' vitest run slow.test.ts -t /m.exec(output)!
    const [again] = runFile("slow.test.ts", "an endless search", token).failures
    assert.include(again!.report, "invariant \"all run\" is violated")
  })
})
