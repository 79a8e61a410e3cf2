/** Attacks on the topic and on the replicated map. */
import { Duration, Effect } from "effect"
import type { Attacker } from "./attacker.ts"
import { Accounts, honest, intruder, keys, maxKeys, Orders, secretOf, writer } from "./cluster.ts"
import { alive, publishAs, withNewId, writeAs } from "./forgery.ts"
import { type Attack, wallClock } from "./scenario.ts"

const messages: Attack = {
  name: "messages",
  about: "publishes under the name of a member, and repeats its messages with new ids",
  failsIn: [],
  plan: (cluster, attacker) =>
    Effect.succeed({
      strike: () =>
        Effect.map(wallClock, (now) => {
          publishAs(attacker, writer, now, "forged")
          const genuine = attacker.overheardMessages().filter((message) => message._tag === "Rumor")
            .find(({ topic }) => topic === Orders.key)
          if (genuine === undefined) return
          const changed = { ...genuine, payload: genuine.payload.with(genuine.payload.length - 1, 0x21) }
          attacker.tell([genuine, changed].map(withNewId))
        }),
      harm: Effect.sync(() => cluster.falseMessages),
      effect: (count) => `false messages delivered: ${count}`,
      isEvent: true
    })
}

/** Returns a plan with a single round. The harm is measured as the number of incorrect map entries. */
const againstMap =
  (effect: string, strike: (attacker: Attacker, now: number) => void): Attack["plan"] => (cluster, attacker) =>
    Effect.succeed({
      strike: Effect.fnUntraced(function*() {
        // nodes answer requests only from members, so a stranger tries to join first
        attacker.announce([alive({ id: intruder, address: attacker.address, incarnation: yield* wallClock })])
        yield* cluster.sim.advance("100 millis")
        strike(attacker, yield* wallClock)
      }),
      harm: Effect.sync(() => cluster.falseEntries),
      effect: (count) => `${count} ${effect}`
    })

const writes: Attack = {
  name: "writes",
  about: "overwrites all keys under the name of a member",
  failsIn: [],
  plan: againstMap(`of ${keys.length} values are false`, (attacker, now) => writeAs(attacker, writer, now, keys, "0"))
}

const lost = `of ${keys.length} keys are lost`

const deletes: Attack = {
  name: "deletes",
  about: "deletes all keys under the name of a member",
  failsIn: [],
  plan: againstMap(lost, (attacker, now) => writeAs(attacker, writer, now, keys, undefined))
}

const filledMap: Attack = {
  name: "filled-map",
  about: "fills the map to its limit",
  failsIn: [],
  plan: againstMap(`of at most ${maxKeys} keys are junk`, (attacker, now) => {
    for (const origin of [intruder, writer]) {
      const junk = Array.from({ length: (maxKeys - keys.length) / 2 }, (_, index) => `${origin}/${index}`)
      writeAs(attacker, origin, now, junk, "")
    }
  })
}

const hour = Duration.toMillis("1 hour")

const futureClocks: Attack = {
  name: "future-clocks",
  about: "reports clocks a day ahead for all members, and writes with that time",
  failsIn: [],
  plan: (cluster, attacker) =>
    Effect.succeed({
      rounds: 8,
      strike: () =>
        Effect.map(wallClock, (now) => {
          const clock = now + 24 * hour
          const summary = { _tag: "ReplicaSummary", collections: new Uint8Array(), clock } as const
          // it is enough to attack some nodes, because a node passes a later time on to its peers
          for (const to of [writer, honest.at(-1)!]) {
            for (const from of cluster.sim.running()) {
              attacker.send(cluster.addressOf(from), cluster.addressOf(to), [summary])
              attacker.tellAs(from, to, summary)
            }
          }
          writeAs(attacker, intruder, clock, keys.slice(-2), "0")
        }),
      harm: Effect.gen(function*() {
        const key = keys[0]!
        const { timestamp } = yield* cluster.sim.on(writer, Accounts.use((map) => map.set(key, secretOf(key))))
        const hoursAhead = Math.max(0, Math.round((timestamp.millis - (yield* wallClock)) / hour))
        return cluster.falseEntries > 0 ? 24 : hoursAhead
      }),
      effect: (hours) => `the map has writes that are ${hours} h ahead`
    })
}

export const dataAttacks = [messages, writes, deletes, futureClocks, filledMap]
