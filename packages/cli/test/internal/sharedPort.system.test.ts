import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { once } from "node:events"
import * as Net from "node:net"
import { text } from "node:stream/consumers"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import * as SharedPort from "../../src/internal/sharedPort.ts"

const host = "127.0.0.1"

const listen = Effect.fnUntraced(function*(onSocket: (socket: Net.Socket) => void) {
  const server = Net.createServer({ allowHalfOpen: true }, onSocket).listen(0, host)
  yield* Effect.addFinalizer(() => Effect.sync(() => server.close()))
  yield* Effect.promise(() => once(server, "listening"))
  return { host, port: (server.address() as Net.AddressInfo).port }
})

const share = (...targets: ReadonlyArray<SharedPort.Target>) =>
  Effect.map(SharedPort.serve(0, () => targets), (link) => () => Net.connect(SharedPort.targetOf(link)!))

const closed = (socket: Net.Socket) =>
  Effect.callback<void>((resume) => {
    socket.on("error", () => {}).once("close", () => resume(Effect.void)).resume()
  })

describe("the shared port of `dev`", () => {
  it.live("gives connections to the processes in turn, and skips one that does not listen", () =>
    Effect.gen(function*() {
      const [a, b] = yield* Effect.forEach(["a", "b"], (name) => listen((socket) => socket.end(name)))
      const connect = yield* share(a!, b!, { host, port: yield* freePort })
      const answers = yield* Effect.replicateEffect(Effect.promise(() => text(connect())), 3)
      assert.deepStrictEqual(answers, ["a", "b", "a"])
    }))

  it.live("passes bytes in both directions at once, up to the last one", () =>
    Effect.gen(function*() {
      const client = (yield* share(yield* listen((socket) => socket.pipe(socket))))()
      client.write("ping")
      assert.strictEqual(String(yield* Effect.promise(() => once(client, "data"))), "ping")
      assert.lengthOf(yield* Effect.promise(() => text(client.end("x".repeat(4_000_000)))), 4_000_000)
    }))

  it.live.each(["destroy", "resetAndDestroy"] as const)(
    "breaks a stream after %s at the process",
    (end) =>
      Effect.gen(function*() {
        const connect = yield* share(yield* listen((socket) => socket.once("data", () => socket[end]())))
        const client = connect()
        client.write("GET")
        yield* closed(client)
      })
  )

  it.live("closes a connection without an answer while no process listens", () =>
    Effect.gen(function*() {
      for (const targets of [[], [{ host, port: yield* freePort }]]) {
        const client = (yield* share(...targets))()
        client.write("GET / HTTP/1.1\r\n\r\n")
        yield* closed(client)
        assert.strictEqual(client.bytesRead, 0)
      }
    }))

  it("reaches a server that listens on all interfaces through loopback", () => {
    const hosts = ["0.0.0.0", "[::]", "[::1]"].map((name) => SharedPort.targetOf(`http://${name}:1`)?.host)
    assert.deepStrictEqual(hosts, [host, host, "::1"])
  })
})

it.each(["http://127.0.0.1:3000", "http://[::1]:3000/app/"])("finds %s in plain and JSON log lines", (url) => {
  const lines = [
    `Listening on ${url}`,
    `Listening on ${url}.`,
    `ready (listening on ${url}), pid 7`,
    `{ message: 'Listening on ${url}' }`,
    JSON.stringify({ msg: `Server listening at ${url}`, level: 30 }),
    JSON.stringify({ msg: `Listening on ${url}\nready` })
  ]
  for (const line of lines) assert.strictEqual(SharedPort.linkIn(line), url)
})
