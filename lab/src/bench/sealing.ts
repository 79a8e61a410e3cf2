/** `pnpm bench sealing`: compares the costs of sealed and plain nodes. */
import { SealedTransport, Transport } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { Console, Effect, Redacted } from "effect"
import * as Builds from "../shared/builds.ts"
import { measureAlone } from "./costs/sharedProcess.ts"
import * as workloads from "./workloads.ts"

/** Seals and opens datagrams of 100 bytes, without a network. Returns the overhead per datagram in µs and bytes. */
const perDatagram = Effect.gen(function*() {
  const udp = yield* Transport.Transport
  let receive: Transport.DatagramReceiver | undefined
  let size = 0
  const transport = yield* Effect.provideService(
    SealedTransport.make({ keys: yield* SealedTransport.generateKey }),
    Transport.Transport,
    {
      ...udp,
      listen: (receiver) => Effect.sync(() => void (receive = receiver)),
      send: (to, datagram) => {
        size = datagram.length
        receive?.(to, datagram)
        return undefined
      }
    }
  )
  let opened = 0
  yield* transport.listen(() => opened++)
  const datagram = new Uint8Array(100)
  const send = Effect.sync(() => {
    opened = 0
    for (let count = 0; count < 30_000; count++) transport.send(udp.address, datagram)
  })
  yield* send
  const millis = yield* workloads.cpuOf(send)
  return { micros: 1000 * millis / opened, bytes: size - datagram.length }
}).pipe(Effect.scoped, Effect.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 })))

/** Prints one line for each figure. The limits for CPU time are relative to plain nodes in the same run. */
export const measure = Effect.gen(function*() {
  const build = yield* Builds.ofWorkingTree
  const GOSSIP_KEYS = Redacted.value(yield* SealedTransport.generateKey)
  const columns = (...values: ReadonlyArray<number | string>) => values.map((each) => String(each).padStart(9)).join("")
  yield* Console.log(" ".repeat(46) + columns("plain", "sealed", "at most"))

  const row = Effect.fnUntraced(function*(title: string, plain: number, sealed: number, limit: number) {
    const holds = sealed <= limit
    const rounded = [plain, sealed, limit].map((value) => Number(value.toPrecision(3)))
    yield* Console.log(`${holds ? "✓" : "✗"} ${title.padEnd(44)}${columns(...rounded)}`)
    return { plain, sealed: rounded[1], limit: rounded[2], holds }
  })
  const compare = Effect.fnUntraced(function*(name: workloads.Name, limitOf: (plain: number) => number) {
    const { title, unit } = workloads.figures[name]
    const plain = yield* measureAlone(build, name)
    return yield* row(`${title}, ${unit}`, plain, yield* measureAlone(build, name, { GOSSIP_KEYS }), limitOf(plain))
  })

  const { bytes, micros } = yield* perDatagram
  const rows = {
    bytesPerDatagram: yield* row("added to a datagram, B", 0, bytes, 32),
    cpuPerDeliveredMessage: yield* compare("cpuPerDeliveredMessage", (plain) => 1.17 * plain),
    idleCpuPerNode: yield* compare("idleCpuPerNode", (plain) => 1.3 * plain)
  }
  yield* Console.log(`\nSealing and opening a datagram takes ${micros.toFixed(1)} µs.`)
  return { cpuPerDatagram: micros, ...rows, holds: Object.values(rows).every(({ holds }) => holds) }
}).pipe(Effect.scoped)
