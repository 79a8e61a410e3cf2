import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { constTrue, constVoid } from "effect/Function"
import * as Address from "../../../../../src/Address.ts"
import { Connection } from "../../../../../src/node/internal/link/connections/connection.ts"
import { ProtocolConnections } from "../../../../../src/node/internal/link/connections/protocolConnections.ts"
import { recordHeaderSize } from "../../../../../src/node/internal/link/connections/records.ts"

it("queues at most 1 MiB of bulk frames for a peer, and still accepts control frames", () => {
  const protocols = new ProtocolConnections({
    connections: {
      servers: new Map(),
      // the connection never opens, so all frames wait
      open: () => new Connection({ fork: Effect.runFork, schedule: constVoid, onBytes: constVoid }),
      list: () => [],
      accepted: () => [],
      isTransportClosed: () => false,
      isHeardSince: constTrue,
      disconnect: constVoid,
      flush: () => "Sent",
      close: constVoid,
      accept: () => Effect.void
    },
    onFrame: constVoid,
    onMessage: () => Effect.void,
    onRequest: () => Effect.undefined,
    onUnreachable: constVoid
  })
  const address = Address.fromStringUnsafe("10.0.0.2:7946")
  const frame = new Uint8Array(1024 - recordHeaderSize)
  const send = (purpose: string) => protocols.send({ address, name: "b", purpose }, frame)
  assert.lengthOf(Array.from({ length: 2000 }).filter(() => send("bulk")), 1024)
  assert.isTrue(send("control"))
})
