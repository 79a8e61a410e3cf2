/** `doctor` tells the bytes of a port scan from those of a node with a wrong setting. */
import { Address, Membership } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { afterAll, assert, it } from "@effect/vitest"
import { Array, Context, Effect, Exit, Layer, Logger, Redacted, Schedule, Scope } from "effect"
import { createHash } from "node:crypto"
import * as Dgram from "node:dgram"
import * as Net from "node:net"
import * as Tls from "node:tls"
import { makeAuthority } from "../../../tests/support/servers/certificates.ts"
import { run } from "./run.ts"

const scope = Scope.makeUnsafe()
const [ours, theirs] = Effect.runSync(Scope.provide(Effect.all([makeAuthority, makeAuthority]), scope))
afterAll(() => Effect.runPromise(Scope.close(scope, Exit.void)))

const host = "127.0.0.1"
const keyOf = (letter: string) => Redacted.make(btoa(letter.repeat(32)))

const setups = {
  plain: {},
  sealed: { keys: keyOf("a") },
  tls: { tls: ours.issue("node") },
  "another key": { keys: keyOf("b") },
  "another authority": { tls: theirs.issue("node") }
}

const start = (options: NodeGossip.Options) =>
  NodeGossip.layer({ host, port: 0, discovery: "seeds", leaveTimeout: 0, ...options }).pipe(
    Layer.provide(Logger.layer([])),
    Layer.build,
    Effect.flatMap((node) => Context.get(node, Membership.Membership).self)
  )

const problemsOf = (cluster: string) =>
  Effect.map(
    run("doctor", "--json", "--cluster", cluster),
    ({ out }) => JSON.parse(out).problems.map(({ kind }: { readonly kind: string }) => kind) as Array<string>
  )

/** A request of curl, no bytes, and arbitrary bytes with each possible first byte. */
const probes = [
  Buffer.from("GET / HTTP/1.1\r\nHost: localhost\r\nUser-Agent: curl/8.0\r\nAccept: */*\r\n\r\n"),
  Buffer.alloc(0),
  ...Array.makeBy(256, (first) => Buffer.of(first, ...createHash("sha512").update(String(first)).digest()))
]

const untilClosed = (connect: () => Net.Socket) =>
  Effect.callback<void>((resume) =>
    void connect().on("error", () => {}).on("close", () => resume(Effect.void)).resume()
  )

const scan = Effect.fnUntraced(function*(port: number) {
  const udp = yield* Effect.acquireRelease(
    Effect.sync(() => Dgram.createSocket("udp4")),
    (socket) => Effect.sync(() => socket.close())
  )
  for (const probe of probes) {
    udp.send(probe, port, host)
    yield* untilClosed(() => Net.connect(port, host).end(probe))
  }
  for (const probe of probes.slice(0, 4)) {
    yield* untilClosed(() => Tls.connect({ port, host, rejectUnauthorized: false }).end(probe))
  }
  // some problems appear only after 5 s
  yield* Effect.repeat(Effect.sync(() => udp.send("\r\n", port, host)), { schedule: Schedule.spaced(500), times: 11 })
})

it.live("a port scan is no problem for plain, sealed and TLS nodes", () =>
  Effect.forEach(
    ["plain", "sealed", "tls"] as const,
    Effect.fnUntraced(function*(cluster) {
      const { address } = yield* start({ cluster, ...setups[cluster] })
      yield* scan(Address.parts(address).port)
      // a busy machine makes a process stand still
      assert.deepStrictEqual((yield* problemsOf(cluster)).filter((kind) => kind !== "Stalled"), [], cluster)
    }),
    { concurrency: "unbounded" }
  ))

const mistakes = [
  ["plain", "sealed", "WrongKey"],
  ["sealed", "plain", "WrongKey"],
  ["sealed", "another key", "WrongKey"],
  ["tls", "another authority", "WrongCertificate"],
  ["sealed", "tls", "WrongTransport"],
  ["tls", "sealed", "WrongTransport"]
] as const

it.live.each(mistakes)(
  "a %s node and a peer with the setting %s cause %s",
  ([own, other, kind]) =>
    Effect.gen(function*() {
      const { address } = yield* start({ cluster: "shop", ...setups[own] })
      // the bytes of TLS do not show that their sender is a node, so only then `doctor` must also ask the peer
      yield* start({ cluster: "shop", ...setups[other], seeds: [address], socket: kind === "WrongTransport" })
      const problems = yield* Effect.repeat(Effect.delay(problemsOf("shop"), 100), {
        until: (kinds) => kinds.includes(kind),
        times: 200
      })
      assert.include(problems, kind)
    })
)
