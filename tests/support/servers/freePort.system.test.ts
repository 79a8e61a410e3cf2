import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Dgram from "node:dgram"
import { once } from "node:events"
import * as Fs from "node:fs"
import * as Net from "node:net"
import { run } from "../processes.ts"
import { freePort, reserve } from "./freePort.ts"

const host = "127.0.0.1"

const listen = {
  TCP: (port: number) => Net.createServer().listen(port, host),
  UDP: (port: number) => Dgram.createSocket("udp4").bind(port, host)
}

/** Binds a port until the scope closes. Dies if the port is in use. */
const occupy = (protocol: "TCP" | "UDP", port: number) =>
  Effect.acquireRelease(
    Effect.promise(async () => {
      const socket = listen[protocol](port)
      await once(socket, "listening")
      return socket
    }),
    (socket) => Effect.promise(() => once(socket.close(), "close"))
  )

const outgoingRange = "/proc/sys/net/ipv4/ip_local_port_range"

it.live.runIf(Fs.existsSync(outgoingRange))(
  "returns a port below those of outgoing connections",
  () =>
    Effect.gen(function*() {
      assert.isBelow(yield* freePort, Number.parseInt(Fs.readFileSync(outgoingRange, "utf8")))
    })
)

it.live("returns a port that a test can bind with TCP and UDP", () =>
  Effect.gen(function*() {
    const port = yield* freePort
    yield* occupy("TCP", port)
    yield* occupy("UDP", port)
  }))

it.live.each(["TCP", "UDP"] as const)("skips a port while it is in use for %s", (protocol) =>
  Effect.gen(function*() {
    const [port, lock] = [yield* freePort, yield* freePort]
    assert.isFalse(yield* Effect.scoped(Effect.andThen(occupy(protocol, port), reserve(port, lock))))
    assert.isTrue(yield* reserve(port, lock))
  }))

it.live("gives no port twice, in the same process or in another one", () =>
  Effect.gen(function*() {
    // Without locks, two random sets of this size would share about 10 ports.
    const count = 200
    const own = yield* Effect.replicateEffect(freePort, count, { concurrency: 10 })
    const program = `
      import { Effect } from "effect"
      import { freePort } from "./tests/support/servers/freePort.ts"
      console.log(JSON.stringify(await Effect.runPromise(Effect.replicateEffect(freePort, ${count}))))
    `
    const others: Array<number> = JSON.parse(yield* run(process.execPath, ["--input-type=module", "--eval", program]))
    assert.strictEqual(new Set([...own, ...others]).size, 2 * count)
  }).pipe(Effect.provide(NodeServices.layer)))
