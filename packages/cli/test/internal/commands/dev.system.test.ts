/** `dev` with real processes, and the other commands against them. */
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import * as Path from "node:path"
import * as SharedPort from "../../../src/internal/sharedPort.ts"
import { dev, test, until } from "../../devProcesses.ts"
import { run } from "../../run.ts"

test(
  "the commands follow a cluster of `dev` through a freeze and a crash",
  Effect.gen(function*() {
    const command = yield* dev("node.ts")
    const [, dashboard, pid] = yield* command.wrote(/Dashboard {2}(\S+)[^]*node-3 +pid (\d+)/)

    yield* until((members) => members.filter(({ seenAs }: any) => seenAs.Alive === 3).length === 3, "members")
    assert.strictEqual((yield* until(({ members }) => members === 2, "propagation")).from, "node-1")
    assert.include((yield* run("forget", "node-3")).err, "still a live member")

    process.kill(Number(pid), "SIGSTOP")
    const { unresponsive } = yield* until(({ reports }) => reports.length === 2, "doctor", "--timeout", "2")
    assert.deepStrictEqual(unresponsive.map(({ name }: any) => name), ["node-3"])

    process.kill(Number(pid), "SIGKILL")
    yield* command.wrote(/node-3 │ The process was killed by SIGKILL/)
    yield* until((members) => members.some(({ seenAs }: any) => seenAs.Dead === 2), "members")
    assert.match((yield* run("doctor")).out, /effect-gossip\s+forget\s+node-3/)
    assert.strictEqual((yield* run("forget", "node-3")).code, 0)
    yield* until((members) => members.length === 2, "members")
    const page = yield* Effect.promise(() => fetch(`${dashboard}/api/overview`).then((response) => response.text()))
    assert.include(page, "node-2")

    yield* command.signal("SIGINT")
    assert.strictEqual(yield* command.ended, 0)
    assert.deepStrictEqual(yield* command.living, [])
  })
)

test(
  "a second Ctrl-C kills a program that does not end",
  Effect.gen(function*() {
    const command = yield* dev("stubborn.ts", "-n", "1")
    yield* command.wrote(/node-1 │ running\\u202e\n/)
    yield* command.signal("SIGINT")
    yield* command.wrote(/│ no\n/)
    yield* Effect.sleep("2 seconds")
    yield* command.signal("SIGINT")
    assert.strictEqual(yield* Effect.timeout(command.ended, "15 seconds"), 130)
    assert.deepStrictEqual(yield* command.living, [])
  })
)

test(
  "a taken port is an error if the user has chosen it",
  Effect.gen(function*() {
    const { port } = new URL(yield* SharedPort.serve(0, () => []).pipe(Effect.orDie))
    const { code, err } = yield* run("dev", "--dashboard-port", "0", "--port", port, import.meta.filename)
    assert.strictEqual(code, 2)
    assert.include(err, `Cannot listen on the port ${port}`)
  })
)

test(
  "a closed terminal stops the processes",
  Effect.gen(function*() {
    const command = yield* dev("node.ts", "-n", "1")
    yield* command.wrote(/listens at/)
    yield* command.signal("SIGHUP")
    yield* command.ended
    assert.deepStrictEqual(yield* command.living, [])
  })
)

test(
  "the link leads to the server on PORT, although a server for metrics logs its address first",
  Effect.gen(function*() {
    const command = yield* dev("twoServers.ts", "-n", "3")
    const [, link, latePid] = yield* command.wrote(/Open +(\S+)[^]*node-3 .*pid (\d+)/)
    const ask = Effect.promise(() => fetch(link!).then((response) => response.text()))
    assert.deepStrictEqual([yield* ask, yield* ask], ["application in node-1", "application in node-2"])

    process.kill(Number(latePid), "SIGUSR2")
    yield* Effect.repeat(Effect.delay(ask, 100), { until: (answer) => answer === "application in node-3" })
  })
)

test(
  "the link appears although one process has ended at its start, and a long log line stays whole",
  Effect.gen(function*() {
    const command = yield* dev("firstEnds.ts", "-n", "2", "--port", "0")
    const [, processes] = yield* command.wrote(/Open +http:[^]*Dashboard.*\n([^]*?)\n\n/)
    assert.match(processes!, /^ +node-2 .*$/)
    const [, line] = yield* command.wrote(/node-2 │ (\{.*)\n/)
    assert.deepStrictEqual(JSON.parse(line!), { stack: "x".repeat(3000), error: "👩‍💻" })
    assert.include(line, "👩‍💻")
  })
)

test(
  "the exit code 130 of all processes is no failure",
  Effect.gen(function*() {
    const command = yield* dev("firstEnds.ts", "-n", "1", "--port", "0")
    assert.strictEqual(yield* command.ended, 0)
  })
)

test(
  "a missing program and a wrong number each get one plain sentence",
  Effect.gen(function*() {
    const missing = yield* run("dev", "nofile.ts")
    assert.deepStrictEqual([missing.code, missing.err], [2, `✗ There is no file ${Path.resolve("nofile.ts")}.`])
    const none = yield* run("dev", "-n", "0", import.meta.filename)
    assert.include(none.err, `--nodes: "0". Expected a number from 1 to 64.\n`)
  })
)
