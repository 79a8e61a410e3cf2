/**
 * Attacks a seed on loopback with slow streams. The command-line arguments name the settings to test. Prints the
 * results as JSON.
 */
import { Address, Gossip } from "@effect-gossip/core"
import { Membership } from "@effect-gossip/core/Membership"
import * as Wire from "@effect-gossip/core/testing"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Context, Duration, Effect, Fiber, Layer, Option, References, Schedule } from "effect"
import * as Net from "node:net"
import { attackerTransports, defences } from "./defences.ts"
import type { Result, Setting } from "./model.ts"

/** The number of slow streams, slightly above the default of `maxInboundStreams`. */
const streams = 135

/** The attack succeeds if the node cannot join within this number of seconds. */
const joinSeconds = 5

const loopback = { host: "127.0.0.1", port: 0 }

const start = (setting: Setting, name: string, seeds: ReadonlyArray<string>) =>
  Gossip.layer({ name, seeds, leaveTimeout: 0 }).pipe(
    Layer.provide(defences(setting, name)),
    Layer.provide(UdpTransport.layer(loopback)),
    Layer.build,
    Effect.map(Context.get(Membership))
  )

const attack = Effect.fnUntraced(function*(setting: Setting) {
  const { address } = yield* (yield* start(setting, "seed", [])).self
  const traffic = { bytesSent: 0, bytesReturned: 0 }

  /** Sends a request without its last byte, and waits until the seed closes the stream. */
  const stall = (request: Uint8Array) =>
    Effect.callback<Uint8Array>((resume) => {
      const bytes = Buffer.concat([Buffer.alloc(4), request.subarray(0, -1)])
      bytes.writeUInt32BE(request.length)
      traffic.bytesSent += bytes.length
      const stream = Net.connect({ ...Address.parts(address), localAddress: "127.0.0.66" })
        .on("data", ({ length }) => traffic.bytesReturned += length)
        .on("error", () => {})
        .on("close", () => resume(Effect.succeed(new Uint8Array())))
      stream.write(bytes)
      return Effect.sync(() => stream.destroy())
    })

  const socket = yield* UdpTransport.make(loopback)
  let isSlow = false
  const transports = yield* attackerTransports(setting, {
    ...socket,
    exchange: (to, request) => isSlow ? stall(request) : socket.exchange(to, request)
  })
  const ping = Wire.encode(Wire.clusterHash("default"), { _tag: "Ping", nonce: 0, target: "seed", table: 0 })
  const request = (index: number) => Effect.ignore(transports[index % transports.length]!.exchange(address, ping))
  // a member answers the challenge of the seed first, so that its slow streams are authenticated
  yield* request(0)
  isSlow = true
  const attacker = yield* Effect.forkScoped(Effect.all(
    Array.from({ length: streams }, (_, index) => Effect.repeat(request(index), Schedule.spaced("250 millis"))),
    { concurrency: "unbounded" }
  ))
  yield* Effect.sleep("1 second")

  const joined = (yield* start(setting, "joiner", [address])).awaitMembers(2)
  const hasJoined = Option.isSome(yield* Effect.timeoutOption(joined, Duration.seconds(joinSeconds)))
  yield* Fiber.interrupt(attacker)
  if (hasJoined) return { harm: 0, effect: "none", ...traffic } satisfies Result
  const healed = yield* Effect.timeoutOption(Effect.timed(joined), "2 minutes")
  const healMillis = Option.isSome(healed) ? Math.round(Duration.toMillis(healed.value[0])) : null
  return { harm: 1, effect: `a new node stays out for all ${joinSeconds} s`, healMillis, ...traffic } satisfies Result
}, Effect.scoped)

Effect.forEach(process.argv.slice(2) as Array<Setting>, attack, { concurrency: "unbounded" }).pipe(
  Effect.flatMap((results) => Console.log(JSON.stringify(results))),
  Effect.provideService(References.MinimumLogLevel, "None"),
  NodeRuntime.runMain
)
