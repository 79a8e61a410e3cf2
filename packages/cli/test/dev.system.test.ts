/** `dev` with real processes, and the other commands against them. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import * as Path from "node:path"
import { canFindProcesses, start } from "../../../tests/support/processes.ts"
import * as SharedPort from "../src/internal/sharedPort.ts"
import { run } from "./run.ts"

const dev = Effect.fnUntraced(function*(fixture: string, ...args: ReadonlyArray<string>) {
  const command = yield* start(
    Path.join(import.meta.dirname, "../src/internal/main.ts"),
    ["dev", "--dashboard-port", "0", ...args, Path.join(import.meta.dirname, "fixtures", fixture)]
  )
  // a failed test must not leave the processes behind
  yield* Effect.addFinalizer(() =>
    Effect.flatMap(
      command.living,
      Effect.forEach((pid) => Effect.ignore(Effect.try(() => process.kill(Number(pid), "SIGKILL"))))
    )
  )
  return command
})

/** Repeats a command until its result passes the check. */
const until = (isDone: (result: any, code: number) => boolean, ...args: ReadonlyArray<string>) =>
  run(...args, "--json").pipe(
    Effect.map(({ code, out }) => ({ code, result: out && JSON.parse(out) })),
    Effect.repeat({
      until: ({ code, result }) => result !== "" && isDone(result, code),
      schedule: Schedule.spaced(300)
    }),
    Effect.map(({ result }) => result),
    Effect.timeoutOrElse({
      duration: "1 minute",
      orElse: () =>
        Effect.map(run(...args), ({ err, out }) => assert.fail(`${args.join(" ")} still prints:\n${out}${err}`))
    })
  )

const test = <E>(title: string, body: Effect.Effect<void, E, Effect.Services<ReturnType<typeof dev>>>) =>
  it.live.runIf(canFindProcesses)(title, () => body.pipe(Effect.scoped, Effect.provide(NodeServices.layer)))

test(
  "the commands follow a cluster of `dev` through a freeze and a crash",
  Effect.gen(function*() {
    const command = yield* dev("rooms.ts")
    const [, dashboard, pid] = yield* command.wrote(/Dashboard {2}(\S+)[^]*node-3 +pid (\d+)/)

    const large = yield* until((_, code) => code === 0, "where", "Room/large/1")
    assert.deepStrictEqual([large.group, large.nodes], ["large", ["node-2"]])
    const small = yield* until((_, code) => code === 0, "where", "Room/lobby")
    assert.strictEqual(small.group, "default")
    assert.notInclude(small.nodes, "node-2")
    assert.deepStrictEqual(small.stored, { status: "Empty" })
    assert.include((yield* run("where", "Rom/lobby")).err, "one of these types: Room")
    assert.include((yield* until((leases) => leases.length > 0, "leases"))[0].name, "job")
    yield* command.wrote(/this node got the lease job\n/)
    assert.strictEqual((yield* until(({ members }) => members === 2, "propagation")).from, "node-1")
    assert.include((yield* run("forget", "node-3")).err, "still a live member")

    process.kill(Number(pid), "SIGSTOP")
    const { silent } = yield* until(({ reports }) => reports.length === 2, "doctor", "--timeout", "2")
    assert.deepStrictEqual(silent.map(({ name }: any) => name), ["node-3"])

    process.kill(Number(pid), "SIGKILL")
    yield* command.wrote(/node-3 │ The process was killed by SIGKILL/)
    yield* until((members) => members.some(({ seenAs }: any) => seenAs.Dead === 2), "members")
    assert.strictEqual((yield* run("forget", "node-3")).code, 0)
    yield* until((members) => members.length === 2, "members")
    const page = yield* Effect.promise(() => fetch(`${dashboard}/api/overview`).then((response) => response.text()))
    assert.include(page, "node-2")

    yield* command.signal("SIGINT")
    assert.strictEqual(yield* command.ended, 0)
    assert.notMatch(yield* command.stdout, /got the .*(machine-id|default|large):/)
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
    const command = yield* dev("rooms.ts", "-n", "1")
    yield* command.wrote(/listens at/)
    yield* command.signal("SIGHUP")
    yield* command.ended
    assert.deepStrictEqual(yield* command.living, [])
  })
)
