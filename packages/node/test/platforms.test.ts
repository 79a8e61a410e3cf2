/** A node at the border to DNS, firewalls and sandboxes. */
import { Address, Status } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { Dns, NetAddress } from "effect/net"
import { syncBuiltinESMExports } from "node:module"
import Os from "node:os"
import { start } from "./nodes.ts"

const options = { discovery: "seeds", host: "127.0.0.1", port: 0, socket: false, leaveTimeout: 0 } as const

/** Answers like a resolver whose search domain has a wildcard record: only a name with a final dot avoids that record. */
const WildcardDns = Layer.succeed(
  Dns.Dns,
  Dns.make({
    lookup: (name) => Effect.succeed([NetAddress.ipFromStringUnsafe(name.endsWith(".") ? "127.0.0.1" : "127.0.0.99")])
  })
)

it.live("a node joins through a seed whose name ends with a dot", () =>
  Effect.gen(function*() {
    const first = yield* start(NodeGossip.layer(options))
    const { port } = Address.parts((yield* first.membership.self).address)
    const seeds = [`shop.prod.svc.cluster.local.:${port}`]
    const second = yield* start(Layer.provide(NodeGossip.layer({ ...options, seeds }), WildcardDns))
    yield* Effect.timeout(second.membership.awaitMembers(2), "20 seconds")
  }))

it.live("a node keeps the final dot when it looks up the name that it advertises", () =>
  Effect.gen(function*() {
    const node = yield* start(
      Layer.provide(NodeGossip.layer({ ...options, advertise: "shop.local.:7000" }), WildcardDns)
    )
    assert.strictEqual((yield* node.membership.self).address, "127.0.0.1:7000")
  }))

/** Lets `os.networkInterfaces` throw until the scope closes, as it does under systemd's `RestrictAddressFamilies`. */
const hideInterfaces = Effect.suspend(() => {
  const original = Os.networkInterfaces
  const forbidden = () => {
    throw new Error("uv_interface_addresses returned Unknown system error 97")
  }
  const install = (networkInterfaces: typeof original) =>
    Effect.sync(() => {
      Object.assign(Os, { networkInterfaces })
      syncBuiltinESMExports()
    })
  return Effect.acquireRelease(install(forbidden), () => install(original))
})

it.live("a node reports no problem in a sandbox that hides the interfaces", () =>
  Effect.gen(function*() {
    yield* hideInterfaces
    // The node only advertises this address, and sends nothing to it.
    const { context } = yield* start(NodeGossip.layer({ ...options, advertise: "192.0.2.7" }))
    const { problems, settings } = yield* Context.get(context, Status.Status).get
    assert.deepStrictEqual(problems, [])
    assert.include(settings, { ownsAddress: "yes" })
  }))
