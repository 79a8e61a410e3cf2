import { Address, Gossip, SealedTransport, Swim } from "@effect-gossip/core"
import { type BindError, Transport } from "@effect-gossip/core/Transport"
import { LimitedHttpServer, NodeGossip, TlsTransport } from "@effect-gossip/node"
import { TcpEndpoint, UdpTransport } from "@effect-gossip/transport-udp"
import { afterAll, assert, describe, it } from "@effect/vitest"
import { Context, Effect, Exit, Layer, Redacted, Schedule, Scope } from "effect"
import { once } from "node:events"
import * as Http from "node:http"
import * as Net from "node:net"
import { makeAuthority } from "../../../tests/support/servers/certificates.ts"
import { start } from "./nodes.ts"

const scope = Scope.makeUnsafe()
const files = Effect.runSync(Scope.provide(makeAuthority, scope)).issue("shared")
afterAll(() => Effect.runPromise(Scope.close(scope, Exit.void)))

const host = "127.0.0.1"
const limit = 256
const count = 300

/** Other systems have only one loopback address. */
const manyHosts = (index: number) => process.platform === "linux" ? `127.1.${index >> 7}.${1 + index % 128}` : host

/** Opens connections that send a text, and then stay silent. Returns a function that counts the open ones. */
const flood = Effect.fnUntraced(function*(port: number, hostOf: (index: number) => string, text = "") {
  const sockets: Array<Net.Socket> = []
  yield* Effect.addFinalizer(() => Effect.sync(() => sockets.forEach((socket) => socket.destroy())))
  for (let index = 0; index < count; index++) {
    const socket = Net.connect({ host, port, localAddress: hostOf(index) }).on("error", () => {}).resume()
    sockets.push(socket)
    yield* Effect.callback<void>((resume) => void socket.once("connect", () => resume(Effect.void)))
    socket.write(text)
  }
  return () => sockets.filter(({ closed }) => !closed).length
})

/** Waits for less than the timeouts, which would also close the connections. */
const retryPolicy = { schedule: Schedule.spaced("20 millis"), times: 200 }

const until = (holds: () => boolean) => Effect.retry(Effect.filterOrFail(Effect.void, holds), retryPolicy)

describe("strangers on the gossip port", () => {
  const keys = Redacted.make(btoa("the cluster key".padEnd(32)))
  const transports: Record<string, (options: UdpTransport.Options) => Layer.Layer<Transport, BindError>> = {
    "no key": UdpTransport.layer,
    "a key": (options) => Layer.provideMerge(SealedTransport.layer({ keys }), UdpTransport.layer(options)),
    TLS: (options) => TlsTransport.layer({ ...options, ...files })
  }

  for (const [title, layer] of Object.entries(transports)) {
    for (
      const [origin, hostOf, maxInboundConnections] of [
        ["one host", () => host, 4096],
        ["many", manyHosts, 16]
      ] as const
    ) {
      it.live(`from ${origin} neither evict nor lock out members, with ${title} and ${maxInboundConnections} places`, () =>
        Effect.gen(function*() {
          const open = Effect.fnUntraced(function*(name: string, seeds: ReadonlyArray<Address.Address> = []) {
            const Network = layer({ host, port: 0, maxInboundConnections })
            const Node = Gossip.layer({ name, seeds, leaveTimeout: 0 }).pipe(Layer.provide(Swim.layer()))
            const node = yield* start(Layer.provideMerge(Node, Network))
            const sees = (size: number) =>
              Effect.retry(
                Effect.filterOrFail(node.membership.knownMembers, ({ length }) => length === size),
                retryPolicy
              )
            return { ...Context.get(node.context, Transport), sees }
          })
          const a = yield* open("a")
          const b = yield* open("b", [a.address])
          yield* b.sees(2)
          // the handshake of the transport is finished, so the connection no longer counts as a stranger's
          let isEvicted = false
          if (title !== "no key") {
            const { pull } = yield* (yield* b.connect(a.address)).reader
            yield* Effect.forkScoped(Effect.catch(Effect.forever(pull), () => Effect.sync(() => isEvicted = true)))
            yield* Effect.sleep("50 millis")
          }
          const strangers = yield* flood(Address.parts(a.address).port, hostOf)
          yield* until(() => strangers() <= Math.min(limit, maxInboundConnections))
          assert.isFalse(isEvicted)
          const c = yield* open("c", [a.address])
          yield* c.sees(3)
          assert.isAbove(strangers(), 0)
        }))
    }
  }

  it.live("keep at most 256 sockets and handlers of any transport on a TcpEndpoint", () =>
    Effect.gen(function*() {
      const endpoint = yield* TcpEndpoint.make({ host, port: 0, maxInboundConnections: 4096 })
      let handlers = 0
      yield* endpoint.accept(() =>
        Effect.acquireUseRelease(Effect.sync(() => handlers++), () => Effect.never, () => Effect.sync(() => handlers--))
      )
      const strangers = yield* flood(Address.parts(endpoint.address).port, () => host)
      yield* until(() => strangers() === limit && handlers === limit)
    }))
})

describe("strangers on the HTTP port", () => {
  const get = (port: number, path: string) =>
    Effect.promise(async () => {
      const [response] = await once(Http.get({ host, port, path, agent: false }), "response")
      return (response as Http.IncomingMessage).resume().statusCode
    })

  it.live.each([
    ["stay silent", ""],
    ["send their headers slowly", "GET /live HTTP/1.1\r\nhost: a"],
    ["send their bodies slowly", "POST /propagation HTTP/1.1\r\nhost: a\r\ncontent-length: 100\r\n\r\n{"],
    ["idle after a request", "GET /live HTTP/1.1\r\nhost: a\r\n\r\n"],
    ["lack the token", "GET /status HTTP/1.1\r\nhost: a\r\n\r\n"]
  ])("do not make /live fail if they %s", ([, text]) =>
    Effect.gen(function*() {
      const options = { discovery: "seeds", host, port: 0, socket: false, leaveTimeout: 0 } as const
      const { lines } = yield* start(NodeGossip.layer({ ...options, httpPort: 0, httpToken: "0123456789abcdef" }))
      const port = Number(/status at http:\/\/127\.0\.0\.1:(\d+)/.exec(lines.join())![1])
      const strangers = yield* flood(port, () => host, text)
      assert.strictEqual(yield* get(port, "/live"), 200)
      yield* until(() => strangers() <= limit)
    }))

  const listen = Effect.gen(function*() {
    const server = yield* Effect.acquireRelease(
      Effect.sync(() => LimitedHttpServer.make().listen({ host, port: 0 })),
      (server) => Effect.sync(() => server.close().closeAllConnections())
    )
    yield* Effect.promise(() => once(server, "listening"))
    const responses: Array<Http.ServerResponse> = []
    server.on("request", (_, response) => responses.push(response))
    return { port: (server.address() as Net.AddressInfo).port, responses, server }
  })

  it.live("do not displace a request that waits for its answer", () =>
    Effect.gen(function*() {
      const { port, responses } = yield* listen
      const answer = Effect.gen(function*() {
        yield* until(() => responses.length === 1)
        const strangers = yield* flood(port, () => host)
        yield* until(() => strangers() < limit)
        responses[0]!.end()
      })
      assert.strictEqual((yield* Effect.all([get(port, "/"), answer], { concurrency: 2 }))[0], 200)
    }))

  it.live.each(["1.1", "1.0"])(
    "get at most 16 requests of HTTP/%s read on one connection",
    (version) =>
      Effect.gen(function*() {
        const { port, responses, server } = yield* listen
        let dropped = 0
        server.on("dropRequest", () => dropped++)
        const socket = Net.connect({ host, port }).on("error", () => {}).resume()
        socket.write(`GET / HTTP/${version}\r\nhost: a\r\nconnection: keep-alive\r\n\r\n`.repeat(100))
        yield* until(() => responses.length >= 16)
        assert.deepStrictEqual([responses.length, dropped], [16, 0])
        yield* until(() => socket.closed)
      })
  )
})
