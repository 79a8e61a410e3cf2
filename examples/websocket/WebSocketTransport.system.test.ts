import { Address, Transport } from "@effect-gossip/core"
import * as TransportSuite from "@effect-gossip/testkit/TransportSuite"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { type ClientOptions, WebSocket } from "ws"
import { startUnresponsive } from "../../tests/support/servers/unresponsive.ts"
import * as WebSocketTransport from "./WebSocketTransport.ts"

const host = "127.0.0.1"

TransportSuite.suite("WebSocketTransport", {
  layer: ({ address, maxDatagramSize }) => {
    const port = address === undefined ? 0 : Address.parts(address).port
    return WebSocketTransport.layer({ host, port, maxDatagramSize })
  },
  unreachable: Address.fromStringUnsafe("127.0.0.1:1"),
  unresponsive: startUnresponsive(host),
  time: "live"
})

const canOpen = (url: string, options: ClientOptions) =>
  Effect.callback<boolean>((resume) => {
    new WebSocket(url, { ...options, handshakeTimeout: 4000 })
      .on("open", () => resume(Effect.succeed(true)))
      .on("error", () => resume(Effect.succeed(false)))
  })

it.live.each([
  { request: "from a web page", host, path: "7001", options: { origin: "https://example.com" } },
  { request: "that names no port", host, path: "10.0.0.1:7001", options: {} },
  { request: "to another address of the machine", host: "127.0.0.2", path: "7001", options: {} }
])("refuses a request $request", (refused) =>
  Effect.gen(function*() {
    const { port } = Address.parts((yield* Transport.Transport).address)
    assert.isFalse(yield* canOpen(`ws://${refused.host}:${port}/${refused.path}`, refused.options))
    assert.isTrue(yield* canOpen(`ws://${host}:${port}/7001`, {}))
  }).pipe(Effect.provide(WebSocketTransport.layer({ host, port: 0 }))))
