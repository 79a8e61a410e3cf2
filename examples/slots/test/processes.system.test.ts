/** Runs the example as its reader does. On Debian, `apt-get install redis-tools` installs `redis-cli`. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as NodeSocketServer from "@effect/platform-node/NodeSocketServer"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Random from "effect/Random"
import * as Schedule from "effect/Schedule"
import * as Net from "node:net"
import { text } from "node:stream/consumers"
import { createCluster } from "redis"
import { canFindProcesses, isInstalled, run, start } from "../../../tests/support/processes.ts"

const isSkipped = !isInstalled("redis-cli") && process.env["CI"] === undefined

/** These ports, and those of their bus, are below those of `freePort` and those that Linux assigns. */
const randomPort = Random.nextIntBetween(10_000, 14_000)

/** Tries again if a port is in use. */
const startExample = Effect.gen(function*() {
  const port = yield* randomPort
  const example = yield* start("examples/slots/main.ts", ["--port", String(port)])
  const [, pid] = yield* example.wrote(/kill -9 (\d+)|could not start/)
  return pid === undefined ? yield* example.failure : { example, port, pid: Number(pid) }
}).pipe(Effect.retry({ times: 2 }))

/** Sends commands on a new connection, and returns all replies. */
const exchange = (port: number, commands: string) =>
  Effect.promise(() => text(Net.connect(port, "127.0.0.1").end(commands)))

it.live.skipIf(isSkipped)(
  "redis-cli reads the keys of a killed primary from its promoted replica",
  () =>
    Effect.gen(function*() {
      const { example, pid, port } = yield* startExample
      const [a1, b1, a2] = [port, port + 1, port + 3]

      /** Repeats a command until its output matches, because a slow machine can delay each step. */
      const expect = (port: number, command: string, output: RegExp) =>
        run("redis-cli", ["-p", String(port), ...command.split(" ")]).pipe(
          Effect.filterOrFail((actual) => output.test(actual), (actual) => `${command} has printed: ${actual}`),
          Effect.retry({ schedule: Schedule.spaced("100 millis"), times: 300 })
        )

      yield* expect(b1, "GET drink", new RegExp(`^MOVED \\d+ 127.0.0.1:${a1}\n`))
      yield* expect(b1, "-c SET drink thé", /^OK\n$/)
      yield* expect(
        b1,
        "CLUSTER NODES",
        new RegExp(`^a1 127.0.0.1:${a1}@${a1 + 10_000} master - 0 0 1 connected 0-5460\n`)
      )
      yield* expect(b1, "COMMAND DOCS", /^ERR unknown command/)

      // the server answers each command before the invalid one, and then closes the connection
      const client = Net.connect(a1, "127.0.0.1")
      client.write("*1\r\n$4\r\nping\r\n*1\r\n$999999999\r\n")
      assert.match(yield* Effect.promise(() => text(client)), /^\+PONG\r\n-ERR Protocol error: .* 16384 bytes\r\n$/)

      // a client that has ended its side of the connection still gets all replies
      const pipeline = Net.connect(a1, "127.0.0.1").end("*1\r\n$4\r\nPING\r\n".repeat(2000))
      assert.strictEqual((yield* Effect.promise(() => text(pipeline))).length, "+PONG\r\n".length * 2000)

      // after `HELLO 3`, a missing key has the null of RESP3. The server ignores the commands after `QUIT`
      const get = "*2\r\n$3\r\nGET\r\n$8\r\n{drink}2\r\n"
      const replies = yield* exchange(a1, `${get}*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n${get}*1\r\n$4\r\nQUIT\r\n${get}`)
      assert.match(replies, /^\$-1\r\n%4\r\n.*\r\n_\r\n\+OK\r\n$/s)

      // each character is one byte, and the key is no valid UTF-8
      const key = "$9\r\n{drink}\xff\0\r\n"
      const binary = Net.connect(a1, "127.0.0.1").setEncoding("latin1")
      binary.end(`*3\r\n$3\r\nSET\r\n${key}${key}*2\r\n$3\r\nGET\r\n${key}`, "latin1")
      assert.strictEqual(yield* Effect.promise(() => text(binary)), `+OK\r\n${key}`)
      yield* expect(a2, "DBSIZE", /^2\n$/)

      process.kill(pid, "SIGKILL")
      yield* expect(b1, "-c GET drink", /^thé\n$/)
      yield* expect(b1, "CLUSTER NODES", /^a1 \S+ slave,fail a2 [^]*^a2 \S+ master - 0 0 \d+ connected 0-5460$/m)

      yield* expect(b1, String.raw`-c --quoted-input GET "{drink}\xff\x00"`, /^\{drink\}.\0\n$/)

      yield* example.wrote(/a1 has ended[^]*a2 marks a1 as FAIL\n/)
      yield* example.type("")
      yield* example.wrote(/a1 is the replica of a2, and has copied 2 keys\n/)

      yield* example.interrupt
      assert.strictEqual(yield* example.ended, 0)
      if (canFindProcesses) assert.deepStrictEqual(yield* example.living, [])
    }).pipe(Effect.provide(NodeServices.layer))
)

it.live("node-redis with its default options writes before and after a failover", () =>
  Effect.gen(function*() {
    const { pid, port } = yield* startExample
    const [b1, a2] = [port + 1, port + 3]
    const client = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${b1}` }] })
    // the client reports each failed attempt to reach the killed primary
    client.on("error", () => {})
    yield* Effect.acquireRelease(Effect.promise(() => client.connect()), () => Effect.sync(() => client.destroy()))

    /** Repeats a command until it succeeds, as an application must during a failover. */
    const send = <A>(command: () => Promise<A>) =>
      Effect.retry(Effect.tryPromise(command), { schedule: Schedule.spaced("100 millis"), times: 300 })

    // both keys belong to the pair of a1 and a2
    assert.isNull(yield* send(() => client.get("drink")))
    assert.strictEqual(yield* send(() => client.set("drink", "tea")), "OK")
    // the primary does not wait for its replica, so wait here until the replica has the key
    yield* Effect.repeat(exchange(a2, "*1\r\n$6\r\nDBSIZE\r\n"), {
      until: (reply) => reply === ":1\r\n",
      schedule: Schedule.spaced("100 millis")
    })

    process.kill(pid, "SIGKILL")
    assert.strictEqual(yield* send(() => client.set("{drink}.size", "large")), "OK")
    assert.strictEqual(yield* send(() => client.get("drink")), "tea")
    assert.strictEqual(yield* exchange(a2, "*1\r\n$6\r\nDBSIZE\r\n"), ":2\r\n")
  }).pipe(Effect.provide(NodeServices.layer)))

it.live("a process says in one line that its port is in use, or that its file is broken", () =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const directory = yield* fs.makeTempDirectoryScoped()
    const port = yield* Effect.eventually(
      Effect.tap(randomPort, (port) => NodeSocketServer.make({ host: "127.0.0.1", port }))
    )
    const failure = Effect.gen(function*() {
      const server = yield* start("examples/slots/server.ts", ["a1", String(port), directory])
      assert.strictEqual(yield* server.ended, 1)
      return yield* server.output
    })

    assert.match(yield* failure, /^.*already in use.*\n$/)
    yield* fs.writeFileString(`${directory}/a1.json`, `{"currentEp`)
    assert.match(yield* failure, /^cannot read a1.json: .* remove it .*\n$/)
    yield* fs.writeFileString(`${directory}/a1.json`, `{"currentEpoch":3,"claims":[],"lastVoteEpoch":0}`)
    assert.match(yield* failure, /^cannot read a1.json: Expected the claims 0-5460 of pair a, .* remove it .*\n$/)
  }).pipe(Effect.provide(NodeServices.layer)))
