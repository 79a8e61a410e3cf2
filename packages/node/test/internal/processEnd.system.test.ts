import * as NodeGossip from "@effect-gossip/node/NodeGossip"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, FileSystem, Layer, Scope } from "effect"
import { randomBytes } from "node:crypto"
import { fromTool } from "../../../../scripts/tools/fromTool.ts"
import { start, startCommand } from "../../../../tests/support/processes.ts"
import { makeAuthority } from "../../../../tests/support/servers/certificates.ts"

type Env = Record<string, string>

const node = [process.execPath]
const bun = [fromTool("consumer", ".bin/bun")]
const deno = [fromTool("consumer", "deno/deno"), "run", "-A"]

const program = (name: string): string => `${import.meta.dirname}/processEnd/${name}.ts`
const folder = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
const local = Effect.map(folder, (path): Env => ({ NODE_ENV: "development", GOSSIP_LOCAL_DIRECTORY: path }))

const withTls = Effect.gen(function*() {
  const { ca, cert, key } = (yield* makeAuthority).issue("shared")
  return { ...yield* local, GOSSIP_TLS_CA: ca, GOSSIP_TLS_CERT: cert, GOSSIP_TLS_KEY: key }
})

/** Nobody listens at port 1. The short `leaveTimeout` ends the wait for the join. */
const withWrongSeed = Effect.map(local, (env): Env => ({
  ...env,
  GOSSIP_KEYS: randomBytes(32).toString("base64"),
  GOSSIP_HOST: "127.0.0.1",
  GOSSIP_PORT: "0",
  GOSSIP_SEEDS: "127.0.0.1:1",
  GOSSIP_LEAVE_TIMEOUT: "300 millis"
}))

const startServer = Effect.fnUntraced(function*(env: Env) {
  const server = yield* start(program("server"), [], env)
  yield* server.wrote(/"map":0/)
  return server
})

const startScript = (steps: string, env: Env, [command, ...args] = node) =>
  startCommand(command!, [...args, program("script"), ...steps.split(" ")], { env })

const resultOf = Effect.fnUntraced(function*(script: Effect.Success<ReturnType<typeof startScript>>) {
  const code = yield* script.ended
  const stderr = yield* script.stderr
  return { code, stderr, output: yield* script.output, lines: stderr.match(/^effect-gossip: .*/gm) ?? [] }
})

const runScript = (steps: string, env: Env, runtime = node) =>
  Effect.flatMap(startScript(steps, env, runtime), resultOf)

/** Takes the steps while the server stalls. Before that, the server has fetched and confirmed a large value. */
const runDuringStall = Effect.fnUntraced(function*(steps: string, env: Env, scriptEnv: Env = {}) {
  const server = yield* startServer(env)
  const script = yield* startScript(`ready large stable pause ${steps} idle exit`, { ...env, ...scriptEnv })
  yield* script.wrote(/paused/)
  yield* Effect.acquireRelease(server.signal("SIGSTOP"), () => server.signal("SIGCONT"))
  yield* script.type("go")
  return yield* resultOf(script)
})

const test = (title: string, body: () => Effect.gen.Return<void, Error, NodeServices.NodeServices | Scope.Scope>) =>
  it.live(title, () => Effect.provide(Effect.gen(body), NodeServices.layer))

describe("a process that exits", () => {
  const cases = [
    { title: "process.exit", end: "exit", code: 7, runtime: node, settings: local },
    { title: "an uncaught exception", end: "throw", code: 1, runtime: node, settings: local },
    { title: "an unhandled rejection", end: "reject", code: 1, runtime: node, settings: local },
    { title: "process.exit with TLS", end: "exit", code: 7, runtime: node, settings: withTls },
    { title: "process.exit on Bun", end: "exit", code: 7, runtime: bun, settings: local },
    { title: "an uncaught exception on Bun", end: "throw", code: 1, runtime: bun, settings: local },
    { title: "process.exit on Deno", end: "exit", code: 7, runtime: deno, settings: local }
  ]
  // Local discovery generates a key, so all these messages are sealed.
  for (const { code, end, runtime, settings, title } of cases) {
    test(`sends all kinds of writes after ${title}`, function*() {
      const env = yield* settings
      const server = yield* startServer(env)
      const result = yield* runScript(`ready stable broadcast map crdt topic presence ${end}`, env, runtime)
      assert.deepStrictEqual([result.code, result.lines], [code, []], result.output)
      yield* server.wrote(/"map":101,"crdt":100,"topic":100,"broadcast":100,"presence":100/)
    })
  }

  test("sends a batch that is too large for a datagram", function*() {
    const env = yield* local
    const server = yield* startServer(env)
    assert.deepStrictEqual((yield* runScript("ready many exit", env)).lines, [])
    yield* server.wrote(/"map":100/)
  })

  test("resumes no fiber and no listener, even in the middle of a step", function*() {
    const env = yield* local
    const server = yield* startServer(env)
    const { code, stderr } = yield* runScript("ready listen map presence topic exitInStep", env)
    assert.deepStrictEqual([code, stderr], [7, ""])
    yield* server.wrote(/"map":100,"crdt":0,"topic":100,"broadcast":0,"presence":100/)
  })

  test("keeps its exit code if the flush throws", function*() {
    const { code, lines } = yield* runScript("breakFlush exit", yield* local)
    assert.strictEqual(code, 7)
    assert.match(lines.join(), /the flush has a defect/)
  })

  test("names a large value, unless a member or a disk has it", function*() {
    const env = yield* local
    yield* startServer(env)
    const { code, lines } = yield* runScript("ready large exit", env)
    assert.deepStrictEqual([code, lines.length], [7, 1])
    assert.match(lines[0]!, /all writes to Texts, .* Close the node before/)
    const withDisk = yield* runScript("ready large exit", { ...env, GOSSIP_DIRECTORY: yield* folder })
    assert.deepStrictEqual([withDisk.code, withDisk.lines], [7, []])
  })

  test("names the writes behind a busy TLS connection", function*() {
    const env = yield* withTls
    yield* startServer(env)
    const { code, lines } = yield* runScript("ready stable busy", env)
    assert.deepStrictEqual([code, lines.length], [7, 1])
    assert.include(lines[0], "the topic messages")
  })

  test("prints nothing for a large value that a member has fetched", function*() {
    const env = yield* local
    yield* startServer(env)
    const { code, lines } = yield* runScript("ready large stable exit", env)
    assert.deepStrictEqual([code, lines], [7, []])
  })

  test("names the writes of a node that has not joined, in one line", function*() {
    const { code, lines } = yield* runScript("map topic presence exit", yield* withWrongSeed)
    assert.deepStrictEqual([code, lines.length], [7, 1])
    for (const text of ["Texts", "the topic messages", "had not joined"]) assert.include(lines[0], text)
  })

  test("prints nothing if nothing is lost", function*() {
    const unjoined = yield* withWrongSeed
    const alone = yield* local
    const programs: ReadonlyArray<readonly [string, Env]> = [
      ["one exit", alone],
      ["topic large exit", alone],
      ["exit", unjoined],
      ["one exit", { ...unjoined, GOSSIP_DIRECTORY: yield* folder }]
    ]
    for (const [steps, env] of programs) {
      const { code, stderr } = yield* runScript(steps, env)
      assert.deepStrictEqual([code, stderr], [7, ""], steps)
    }
  })

  test("has one listener for all its nodes, and none for errors or signals", function*() {
    const events = ["exit", "uncaughtException", "unhandledRejection", "SIGINT", "SIGTERM"]
    const before = events.map((event) => process.listenerCount(event))
    const added = () => events.map((event, index) => process.listenerCount(event) - before[index]!)
    const localDirectory = yield* folder
    const scopes = [yield* Scope.fork(yield* Effect.scope), yield* Scope.fork(yield* Effect.scope)]
    for (const scope of scopes) yield* Layer.buildWithScope(NodeGossip.layer({ cluster: "two", localDirectory }), scope)
    assert.deepStrictEqual(added(), [1, 0, 0, 0, 0])
    yield* Scope.close(scopes[0]!, Exit.void)
    assert.deepStrictEqual(added(), [1, 0, 0, 0, 0])
    yield* Scope.close(scopes[1]!, Exit.void)
    assert.deepStrictEqual(added(), [0, 0, 0, 0, 0])
  })
})

// Windows cannot suspend a process with a signal.
describe.skipIf(process.platform === "win32")("a process that exits while its peer stalls", () => {
  const cases = [
    { title: "set", steps: "bulkSet", name: "Texts", settings: local },
    { title: "setAll with TLS", steps: "bulkSetAll", name: "Texts", settings: withTls },
    { title: "a CRDT", steps: "bulkCrdt", name: "Tags", settings: local },
    { title: "a topic", steps: "bulkTopic", name: "the topic messages", settings: local }
  ]
  for (const { name, settings, steps, title } of cases) {
    test(`names a large backlog of ${title}`, function*() {
      const { code, lines, output } = yield* runDuringStall(steps, yield* settings)
      assert.deepStrictEqual([code, lines.length], [7, 1], output)
      assert.include(lines[0], `all writes to ${name}, so they may be lost`)
    })
  }

  test("prints nothing for ten small writes and 50 kB, after a large value that is confirmed", function*() {
    const { code, lines } = yield* runDuringStall("medium ten", yield* local)
    assert.deepStrictEqual([code, lines], [7, []])
  })

  test("prints nothing for a large backlog that a disk has", function*() {
    const { code, lines } = yield* runDuringStall("bulkSetAll", yield* local, { GOSSIP_DIRECTORY: yield* folder })
    assert.deepStrictEqual([code, lines], [7, []])
  })
})

describe("a program whose node has never joined", () => {
  for (const steps of ["one", "one handle", "topic runPromise"]) {
    test(`fails when it ends by itself: ${steps}`, function*() {
      const { code, output } = yield* runScript(steps, yield* withWrongSeed)
      assert.strictEqual(code, 1, output)
      assert.match(output, /has never joined its cluster, .* Check the seeds/)
    })
  }

  test("keeps an exit code of its own", function*() {
    assert.strictEqual((yield* runScript("one exitCode", yield* withWrongSeed)).code, 3)
  })

  test("succeeds if it has written nothing, or only to a disk", function*() {
    const env = yield* withWrongSeed
    assert.strictEqual((yield* runScript("presence", env)).code, 0)
    assert.strictEqual((yield* runScript("one", { ...env, GOSSIP_DIRECTORY: yield* folder })).code, 0)
  })

  for (const [steps, code] of [["one serve", 130], ["one dispose", 1], ["one dispose on", 1]] as const) {
    test(`reports the loss after a signal, and fails unless it was interrupted: ${steps}`, function*() {
      const script = yield* startScript(steps, yield* withWrongSeed)
      yield* script.wrote(/serving/)
      yield* script.signal("SIGTERM")
      assert.strictEqual(yield* script.ended, code, yield* script.output)
      assert.match(yield* script.output, /could not hand off Texts, so data may be lost/)
    })
  }
})
