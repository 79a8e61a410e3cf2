import { SealedTransport } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { once } from "node:events"
import * as Http from "node:http"
import type { AddressInfo } from "node:net"
import { makeAuthority } from "../../../tests/support/servers/certificates.ts"
import { start } from "./nodes.ts"

const options = { discovery: "seeds", host: "127.0.0.1", port: 0, socket: false, leaveTimeout: 0 } as const

it.live.each(["none", "key", "tls"])(
  "a seed with an HTTP port is reported as a wrong port, with the protection %s",
  (protection) =>
    Effect.gen(function*() {
      const server = Http.createServer()
      yield* Effect.addFinalizer(() => Effect.sync(() => server.close()))
      yield* Effect.promise(() => once(server.listen(0, "127.0.0.1"), "listening"))
      const seeds = [`127.0.0.1:${(server.address() as AddressInfo).port}`]
      const keys = protection === "key" ? [yield* SealedTransport.generateKey] : undefined
      const tls = protection === "tls" ? (yield* makeAuthority).issue("a") : undefined

      const { lines } = yield* start(NodeGossip.layer({ ...options, seeds, keys, tls }))
      const findWarning = () => lines.find((line) => line.startsWith("no seed answered"))
      yield* Effect.repeat(Effect.sleep(10), { until: () => findWarning() !== undefined })
      assert.include(findWarning(), "wrong port")
    })
)
