/** An attack on the sender of a datagram. It needs no key, because it changes no sealed byte. */
import { Fault } from "@effect-gossip/testkit"
import { Effect, Equal, Random } from "effect"
import * as Wire from "../wire.ts"
import { Accounts, honest, keys, secretOf, victim, writer } from "./cluster.ts"
import type { Attack } from "./scenario.ts"

/** The time for which the victim is cut off, in milliseconds. It is too short for a suspicion. */
const cutMillis = 450

export const swappedSources: Attack = {
  name: "swapped-sources",
  about: "swaps source addresses at random, while it keeps a write away from one member",
  failsIn: [],
  succeedsIn: ["noKeys"],
  plan: Effect.fnUntraced(function*(cluster, attacker) {
    const { frames, setting, sim } = cluster
    const [from, to] = [cluster.addressOf(victim), cluster.addressOf(writer)]
    const sources = [...honest.map((name) => cluster.addressOf(name)), attacker.address]
    const random = yield* Random.Random
    const draw = (bound: number) => Math.floor(random.nextDoubleUnsafe() * bound)
    // The victim's datagrams stay as they are. If one were lost just before a cut, the two losses would fail a whole probe.
    attacker.swapSources((packet) =>
      packet.to === to && packet.from !== from && draw(2) === 0 ? sources[draw(sources.length)]! : packet.from
    )
    // an attacker that can read and write frames also changes the sender in their header
    const forgeSenders = (start: number) => {
      for (const packet of setting === "outsider" || setting === "defencesOff" ? [] : frames.sent.slice(start)) {
        if (packet.kind === "Datagram" && packet.to === to) {
          // the original may have been lost in a swap
          for (const source of [packet.from, from]) attacker.send(source, to, Wire.decode(packet.bytes).messages)
        }
      }
    }
    let harm = 0
    return {
      rounds: 40,
      strike: Effect.fnUntraced(function*(round) {
        const key = keys[round]!
        yield* sim.inject(Fault.partition([victim], { for: cutMillis }))
        const start = frames.sent.length
        const version = yield* sim.on(writer, Accounts.use((map) => map.set(key, secretOf(key))))
        const [isStable] = yield* Effect.all([
          sim.on(
            writer,
            Accounts.use((map) => Effect.isSuccess(map.awaitStable(version, { timeout: cutMillis - 10 })))
          ),
          Effect.delay(Effect.sync(() => forgeSenders(start)), cutMillis / 2)
        ], { concurrency: 2 })
        if (isStable && !Equal.equals(cluster.versionOf(key, victim), version)) harm++
        yield* sim.advance("1 second")
      }),
      harm: Effect.sync(() => harm),
      effect: (count) => `writes stable without a member: ${count}`,
      isEvent: true
    }
  })
}
