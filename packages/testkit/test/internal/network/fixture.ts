import * as Address from "@effect-gossip/core/Address"
import { it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { peer, type Receiver } from "../../../src/internal/transportSuite/peer.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import * as VirtualTime from "../../../src/VirtualTime.ts"

export { peer }

export const addressOf = (index: number) =>
  Address.makeUnsafe({ host: `10.0.${index >> 8}.${index & 0xff}`, port: 7946 })

export const bytes = (...values: ReadonlyArray<number>) => Uint8Array.from(values)

/** Returns the first byte of each datagram that a receiver has received. */
export const collect = Effect.fnUntraced(function*(receiver: Receiver) {
  const seen: Array<number> = []
  yield* Effect.forkScoped(
    Effect.forever(
      Effect.map(receiver.pull, (packets) => packets.forEach((packet) => seen.push(packet.payload[0]!)))
    )
  )
  return seen
})

/** Opens transports that collect received datagrams. */
export const cluster = Effect.fnUntraced(function*(size: number) {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  return yield* Effect.forEach(
    Array.from({ length: size }, (_, i) => i + 1),
    Effect.fnUntraced(function*(i) {
      const transport = peer(yield* network.open({ address: addressOf(i) }))
      const seen = yield* collect(yield* transport.datagrams)
      return { ...transport, seen }
    })
  )
})

/** Opens two transports. */
export const pair = Effect.map(cluster(2), ([a, b]) => [a!, b!] as const)

export type Program = Effect.Effect<
  void,
  { readonly _tag: string } | Uint8Array,
  SimulatedNetwork.SimulatedNetwork | Scope.Scope
>

/** Runs a test in virtual time and under Effect's `TestClock`. `TestClock.adjust` advances both. */
export const both = (name: string, program: Program, options?: SimulatedNetwork.Options): void => {
  const ready = Effect.provide(program, SimulatedNetwork.layer(options))
  it.effect(`${name} (VirtualTime)`, () => Effect.provide(ready, VirtualTime.layer()))
  it.effect(`${name} (TestClock)`, () => ready)
}
