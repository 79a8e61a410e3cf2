/** An attack on the limit of unfinished handshakes. */
import * as Address from "@effect-gossip/core/Address"
import { Effect } from "effect"
import { victim, writer } from "./cluster.ts"
import { type Attack, roundMillis } from "./scenario.ts"

/** The number of connections, which is above the limit of a node. */
const connections = 300

/** The attack succeeds if the node cannot join within this number of milliseconds. */
const joinMillis = 5000

export const slowHandshakes: Attack = {
  name: "slow-handshakes",
  about: `keeps ${connections} unfinished handshakes of one host open at the seed, while a node joins`,
  failsIn: ["noKeys"],
  plan: Effect.fnUntraced(function*(cluster, attacker) {
    const { sim } = cluster
    const seed = cluster.addressOf(writer)
    yield* cluster.crash(victim)
    yield* sim.advance("30 seconds")
    for (let count = 0; count < connections; count++) {
      attacker.stall(seed)
      yield* sim.advance("1 milli")
    }
    yield* sim.advance("1 second")
    // check the events of the crash while the old address is still the true one
    yield* cluster.inspect
    // use a new address, so that no peer finds the node by itself
    yield* sim.start(victim, { address: Address.fromStringUnsafe("10.0.1.1:7946") })
    const dueAt = sim.now() + joinMillis
    return {
      rounds: joinMillis / roundMillis,
      strike: () => Effect.void,
      harm: Effect.map(sim.knownMembers(victim), ({ length }) => Number(sim.now() >= dueAt && length === 1)),
      effect: () => `a new node stays out for over ${joinMillis / 1000} s`
    }
  })
}
