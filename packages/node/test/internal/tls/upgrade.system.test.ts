import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { constVoid } from "effect/Function"
import { once } from "node:events"
import * as Net from "node:net"
import { text } from "node:stream/consumers"
import * as Tls from "node:tls"
import { makeAuthority } from "../../../../../tests/support/servers/certificates.ts"
import { TcpConnection } from "../../../../transport-udp/src/internal/tcpConnection.ts"
import { parse, read } from "../../../src/internal/tls/credentials.ts"
import { asServer } from "../../../src/internal/tls/upgrade.ts"

it.live("after the handshake, a server can still write to a peer that has closed its end", () =>
  Effect.gen(function*() {
    const credentials = yield* Effect.flatMap(read((yield* makeAuthority).issue("node")), parse)
    const server = Net.createServer({ allowHalfOpen: true, pauseOnConnect: true })
    yield* Effect.addFinalizer(() => Effect.sync(() => server.close()))
    yield* Effect.promise(() => once(server.listen(0, "127.0.0.1"), "listening"))
    const { port } = server.address() as Net.AddressInfo
    const client = Tls.connect({ ...credentials.options, host: "127.0.0.1", port, rejectUnauthorized: false })
    const [raw] = yield* Effect.promise(() => once(server, "connection"))
    const socket = new TcpConnection(raw, constVoid)
    // Keep the stream from the connection, because a connection closes itself when its peer has closed.
    socket.wrap = constVoid
    const stream = yield* asServer(socket, credentials)
    assert.isTrue(raw.allowHalfOpen)

    client.end()
    yield* Effect.promise(() => once(stream.resume(), "end"))
    yield* Effect.sleep("10 millis")
    stream.on("error", constVoid).end("last words")
    assert.strictEqual(yield* Effect.promise(() => text(client)), "last words")
  }))
