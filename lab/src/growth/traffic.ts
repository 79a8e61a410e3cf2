/** Measures the traffic of a simulated cluster. */
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"

/** Returns the payload bytes that all nodes send while an effect runs, in datagrams and on connections. */
export const bytesDuring = Effect.fnUntraced(function*<E, R>(
  { network }: Simulation.Simulation,
  effect: Effect.Effect<unknown, E, R>
) {
  const before = network.totals()
  yield* effect
  const after = network.totals()
  return after.datagramBytesSent - before.datagramBytesSent + after.connectionBytesSent - before.connectionBytesSent
})
