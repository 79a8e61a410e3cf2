/** Runs nodes of `NodeGossip.layer` in the process of a test. */
import { Membership, Readiness, Transport } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { ConfigProvider, Context, Effect, Exit, Layer, Scope } from "effect"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { logTo } from "../../core/test/support/logs.ts"

export const temporaryDirectory = Effect.acquireRelease(
  Effect.sync(() => Fs.mkdtempSync(Path.join(Os.tmpdir(), "effect-gossip-node-"))),
  (directory) => Effect.sync(() => Fs.rmSync(directory, { recursive: true }))
)

/** Builds a layer with some variables, and collects its log. */
export const start = Effect.fnUntraced(function*<A, E>(
  layer: Layer.Layer<A | Membership.Membership | Readiness.Readiness, E>,
  env: Record<string, string> = {}
) {
  const lines: Array<string> = []
  const scope = yield* Scope.fork(yield* Effect.scope)
  const context = yield* layer.pipe(
    Layer.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env }))),
    Layer.provide(logTo(lines)),
    Layer.buildWithScope(scope)
  )
  return {
    context,
    lines,
    membership: Context.get(context, Membership.Membership),
    readiness: Context.get(context, Readiness.Readiness),
    stop: Scope.close(scope, Exit.void)
  }
})

/** Returns the message with which a layer refuses to start. */
export const refusal = <A, E extends { readonly message: string }>(...args: Parameters<typeof start<A, E>>) =>
  Effect.match(start(...args), { onFailure: ({ message }) => message, onSuccess: () => "the node has started" })

/** A transport on loopback that claims to be open to the network. */
export const OnNetwork = Layer.effect(
  Transport.Transport,
  Effect.map(UdpTransport.make({ host: "127.0.0.1", port: 0 }), (inner) => ({ ...inner, reach: "network" as const }))
)
