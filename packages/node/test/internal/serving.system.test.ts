import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip, RunningNodes } from "@effect-gossip/node"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import * as Fs from "node:fs"
import * as Http from "node:http"
import * as Path from "node:path"
import { json } from "node:stream/consumers"
import { runSync } from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { logTo } from "../../../core/test/support/logs.ts"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

const Node = (options: NodeGossip.Options) =>
  NodeGossip.layer({ name: "a", discovery: "seeds", host: "127.0.0.1", port: 0, leaveTimeout: 0, ...options })

const statusOf = (options: Http.RequestOptions) =>
  Effect.callback<number | undefined>((resume) => {
    Http.request({ path: "/status", ...options }, (response) => resume(Effect.succeed(response.resume().statusCode)))
      .end()
  })

/** Starts a node, and returns its entry. */
const listed = Effect.fnUntraced(function*(localDirectory: string) {
  const { stop } = yield* start(Node({ localDirectory }))
  const nodes = yield* RunningNodes.list(localDirectory)
  assert.deepStrictEqual(nodes.map(({ name }) => name), ["a"])
  const folder = Path.dirname(nodes[0]!.socket)
  yield* Effect.addFinalizer(() => Effect.sync(() => Fs.rmSync(folder, { recursive: true })))
  return { socketPath: nodes[0]!.socket, folder, stop }
})

describe("the local socket", () => {
  it.live("answers without a token, in a folder that only its user can open", () =>
    Effect.gen(function*() {
      const { folder, socketPath, stop } = yield* listed(yield* temporaryDirectory)
      assert.strictEqual(yield* statusOf({ socketPath }), 200)
      assert.strictEqual(yield* statusOf({ socketPath, method: "POST", path: "/forget?name=b" }), 409)
      assert.strictEqual(Fs.statSync(folder).mode & 0o777, 0o700)
      yield* stop
      assert.isEmpty(Fs.readdirSync(folder))
    }))

  it.live("serves the status as JSON with its version, on one route", () =>
    Effect.gen(function*() {
      const { socketPath } = yield* listed(yield* temporaryDirectory)
      const response = yield* Effect.callback<Http.IncomingMessage>((resume) => {
        Http.get({ socketPath, path: "/status" }, (response) => resume(Effect.succeed(response)))
      })
      assert.strictEqual(response.headers["content-type"], "application/json")
      assert.include(yield* Effect.promise(() => json(response)), { version: 1, name: "a" })
      // The command of 0.3.0 asks here first, and goes on to `/status` only after a 404.
      assert.strictEqual(yield* statusOf({ socketPath, path: "/data/status" }), 404)
    }))

  it.live("moves to another folder if the path is too long, or cannot be written", () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      Fs.writeFileSync(Path.join(directory, "file"), "")
      for (const name of ["x".repeat(100), "file/below"]) {
        const { socketPath } = yield* listed(Path.join(directory, name))
        assert.strictEqual(yield* statusOf({ socketPath }), 200)
      }
    }))

  it.live("is not listed in a folder that other users can write to", () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      Fs.chmodSync((yield* listed(directory)).folder, 0o777)
      assert.isEmpty(yield* RunningNodes.list(directory))
    }))

  it.live("of a killed process is removed", () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      const { folder } = yield* listed(directory)
      const crash = `require("net").createServer().listen("killed.sock", () => process.kill(process.pid, "SIGKILL"))`
      const { pid } = runSync(process.execPath, ["-e", crash], { cwd: folder })
      Fs.writeFileSync(Path.join(folder, "killed.json"), JSON.stringify({ name: "killed", cluster: "default", pid }))
      assert.lengthOf(Fs.readdirSync(folder), 4)
      assert.lengthOf(yield* RunningNodes.list(directory), 1)
      assert.lengthOf(Fs.readdirSync(folder), 2)
    }))

  it.live("can be turned off", () =>
    Effect.gen(function*() {
      const localDirectory = yield* temporaryDirectory
      yield* start(Node({ localDirectory }), { GOSSIP_SOCKET: "false" })
      assert.isEmpty(yield* RunningNodes.list(localDirectory))
    }))
})

describe("HTTP", () => {
  const listener = (env: Record<string, string>) =>
    Effect.map(start(Node({}), { GOSSIP_HTTP_PORT: "0", ...env }), ({ lines }) => ({
      host: "127.0.0.1",
      port: Number(/status at http:\/\/127\.0\.0\.1:(\d+)/.exec(lines.join())![1])
    }))

  it.live("on loopback checks the host, and refuses `forget`", () =>
    Effect.gen(function*() {
      const at = yield* listener({})
      assert.strictEqual(yield* statusOf(at), 200)
      assert.strictEqual(yield* statusOf({ ...at, headers: { host: "evil.example" } }), 403)
      assert.strictEqual(yield* statusOf({ ...at, method: "POST", path: "/forget?name=b" }), 403)
    }))

  it.live("needs the token of GOSSIP_HTTP_TOKEN", () =>
    Effect.gen(function*() {
      const at = yield* listener({ GOSSIP_HTTP_TOKEN: "0123456789abcdef" })
      assert.strictEqual(yield* statusOf(at), 401)
      assert.strictEqual(yield* statusOf({ ...at, headers: { authorization: "Bearer 0123456789abcdef" } }), 200)
    }))

  it.live("answers `/ready` with 503 until the application has built its layers", () =>
    Effect.gen(function*() {
      const lines: Array<string> = []
      const probe = Effect.suspend(() => {
        const port = Number(/status at http:\/\/127\.0\.0\.1:(\d+)/.exec(lines.join())![1])
        return statusOf({ host: "127.0.0.1", port, path: "/ready" })
      })
      const Migration = Layer.effectDiscard(Effect.map(probe, (status) => assert.strictEqual(status, 503)))
      const { context } = yield* start(Migration.pipe(
        Gossip.provideNode(Node({ httpPort: 0 })),
        Layer.provideMerge(logTo(lines))
      ))
      assert.strictEqual(yield* probe, 200)

      class Late extends ReplicatedMap.Service<Late>()("Late", { key: Schema.String, value: Schema.String }) {}
      yield* Effect.provide(Layer.build(Late.layer), context)
      assert.include(lines.join(), "Late has opened after /ready answered 200")
    }))

  it.live("answers `/ready` with 503 and the remedy without `Gossip.provideNode`", () =>
    Effect.gen(function*() {
      const { lines } = yield* start(Node({ httpPort: 0 }))
      assert.notInclude(lines.join(), "Gossip.provideNode")
      const response = yield* Effect.promise(() => fetch(`${/http:\/\/[\d.:]+/.exec(lines.join())![0]}/ready`))
      assert.strictEqual(response.status, 503)
      assert.match(yield* Effect.promise(() => response.text()), /^started: .*Gossip\.provideNode/)
      assert.match(lines.join(), /\/ready answers 503, .*Gossip\.provideNode/)
    }))

  it.live("does not start with an empty token, or on a port that is in use", () =>
    Effect.gen(function*() {
      assert.include(yield* refusal(Node({ httpPort: 0 }), { GOSSIP_HTTP_TOKEN: "" }), "GOSSIP_HTTP_TOKEN is empty")
      assert.include(yield* refusal(Node({ httpPort: (yield* listener({})).port })), "Set GOSSIP_HTTP_PORT to a free")
    }))
})

it.live("the workers of node:cluster can share the HTTP port", () =>
  Effect.gen(function*() {
    const env = { GOSSIP_HTTP_PORT: String(yield* freePort), GOSSIP_LOCAL_DIRECTORY: yield* temporaryDirectory }
    const { output, status } = runSync(process.execPath, [Path.join(import.meta.dirname, "twoWorkers.ts")], { env })
    assert.strictEqual(status, 0, output)
    assert.lengthOf(output.match(/serves its status at/g)!, 2)
  }))
