/** Runs one attack against a new simulated cluster. */
import * as Address from "@effect-gossip/core/Address"
import type { BroadcastError } from "@effect-gossip/core/Broadcast"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { MembershipError } from "@effect-gossip/core/Membership"
import type { ReplicationError } from "@effect-gossip/core/Replication"
import type { SimulationError } from "@effect-gossip/testkit/Simulation"
import { Clock, Effect } from "effect"
import { type Attacker, makeAttacker } from "./attacker.ts"
import { Cluster } from "./cluster.ts"
import type { Claim, Outcome, Result, Setting } from "./model.ts"
import { bytesOf } from "./tap.ts"
import { keylessDefences, withoutDefences } from "./withoutDefences.ts"

type Step<A> = Effect.Effect<A, SimulationError | MembershipError | BroadcastError | ReplicationError | GossipError>

export interface Trial {
  readonly setting: Setting
  readonly seed: string
  /** Number of mutated frames. */
  readonly frames: number
}

/** The steps of an attack, and how to measure its harm. */
export interface Plan {
  /** Number of calls of `strike`, one every {@link roundMillis}. Default: 1. */
  readonly rounds?: number
  readonly strike: (round: number) => Step<void>
  /** Measures the current harm, after each round and while the cluster heals. */
  readonly harm: Step<number>
  /** Describes the largest harm. */
  readonly effect: (harm: number) => string
  /** Whether the harm is an event, such as a delivered message, and not a state that can heal. */
  readonly isEvent?: boolean
}

export interface Attack extends Claim {
  readonly plan: (cluster: Cluster, attacker: Attacker, trial: Trial) => Step<Plan>
}

export const wallClock = Effect.map(Clock.currentTimeMillis, Math.floor)

export const roundMillis = 250

/** A cluster counts as healed after this long without harm. This period is longer than the suspicion timeout. */
const quietMillis = 30_000

export const maxHealMillis = 120_000

const execute = Effect.fnUntraced(function*({ inspect, sim }: Cluster, attacker: Attacker, plan: Plan) {
  let harm = 0
  let harmedAt = -Infinity
  const observe = Effect.fnUntraced(function*(millis: number) {
    yield* sim.advance(millis)
    yield* inspect
    const present = yield* plan.harm
    harm = Math.max(harm, present)
    if (present > 0 && !plan.isEvent) harmedAt = sim.now()
  })
  for (let round = 0; round < (plan.rounds ?? 1); round++) {
    yield* plan.strike(round)
    yield* observe(roundMillis)
  }
  attacker.stop()
  const end = sim.now()
  while (sim.now() < Math.min(Math.max(end, harmedAt) + quietMillis, end + maxHealMillis)) {
    yield* observe(sim.now() - end < 10_000 ? roundMillis : 1000)
  }
  const outcome: Outcome = { harm, effect: harm === 0 ? "none" : plan.effect(harm) }
  if (harmedAt === -Infinity) return outcome
  return { ...outcome, healMillis: harmedAt === sim.now() ? null : Math.max(0, Math.round(harmedAt - end)) }
})

const simulate = (attack: Attack, trial: Trial): Result => {
  const cluster = new Cluster(trial.setting)
  return cluster.run(
    `${trial.seed}/${attack.name}`,
    Effect.gen(function*() {
      const attacker = yield* makeAttacker(cluster)
      const outcome = yield* execute(cluster, attacker, yield* attack.plan(cluster, attacker, trial))
      const { damage, defects, viewChanges, wire } = cluster
      const hosts = new Set(wire.sent.map(({ from }) => Address.parts(from).host))
      const bytesReturned = wire.sent.filter(({ to }) => !hosts.has(Address.parts(to).host))
        .reduce((sum, packet) => sum + bytesOf(packet).length, 0)
      return { ...outcome, bytesSent: attacker.bytesSent(), bytesReturned, damage, viewChanges, defects }
    })
  )
}

export const run = (attack: Attack, trial: Trial): Result =>
  withoutDefences(trial.setting === "defencesOff" ? keylessDefences : [], () => simulate(attack, trial))
