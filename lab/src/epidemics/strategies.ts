/** The strategies that the lab compares, keyed by their command-line names. */
import * as Broadcast from "@effect-gossip/core/broadcast/Broadcast"
import * as DirectMail from "@effect-gossip/core/broadcast/DirectMail"
import * as DirectMailWithRepair from "@effect-gossip/core/broadcast/DirectMailWithRepair"
import * as PushThenPull from "@effect-gossip/core/broadcast/PushThenPull"
import * as RumorMongering from "@effect-gossip/core/broadcast/RumorMongering"
import type { Strategy } from "@effect-gossip/core/broadcast/Strategy"
import { Effect } from "effect"
import * as MedianCounter from "./medianCounter.ts"
import * as Piggyback from "./piggyback.ts"

/** A strategy with its options, in a form that can be sent to a thread. */
export type StrategySetting =
  | { readonly name: "rumor-mongering"; readonly options: Partial<RumorMongering.Options> }
  | { readonly name: "push-then-pull"; readonly options: Partial<PushThenPull.Options> }
  | { readonly name: "direct-mail-with-repair"; readonly options: Partial<DirectMailWithRepair.Options> }
  | { readonly name: "direct-mail"; readonly options: Partial<DirectMail.Options> }
  | { readonly name: "median-counter"; readonly options: Partial<MedianCounter.Options> }
  | { readonly name: "piggyback"; readonly options: Partial<Piggyback.Options> }
  /** Nodes with this strategy spread no rumors, so that a run shows only the effect of anti-entropy. */
  | { readonly name: "none" }

const none: Strategy = {
  kind: 255,
  name: "none",
  roundInterval: 1000,
  make: () => ({
    onRumor: () => {},
    onDuplicate: () => {},
    receive: () => {},
    onRound: () => false,
    forget: () => {}
  })
}

/** Duration of a round, in milliseconds. In this time, a message can pass through hundreds of nodes. */
export const roundMillis = 1000

/** Makes a strategy whose rounds last {@link roundMillis}. Throws `InvalidOption`. */
export const make = (setting: StrategySetting): Strategy => {
  switch (setting.name) {
    case "rumor-mongering":
      return Effect.runSync(RumorMongering.make({ ...setting.options, roundInterval: roundMillis }))
    case "push-then-pull":
      return Effect.runSync(PushThenPull.make({ ...setting.options, roundInterval: roundMillis }))
    case "direct-mail-with-repair":
      return Effect.runSync(DirectMailWithRepair.make({ ...setting.options, roundInterval: roundMillis }))
    case "direct-mail":
      return Effect.runSync(DirectMail.make({ burst: 100_000, ...setting.options, roundInterval: roundMillis }))
    case "median-counter":
      return MedianCounter.make({ ...setting.options, roundInterval: roundMillis })
    case "piggyback":
      return Piggyback.make({ ...setting.options, roundInterval: roundMillis })
    case "none":
      return none
  }
}

/** Returns whether nodes contact peers in each round, even if they have no rumors. */
export const polls = (setting: StrategySetting): boolean =>
  setting.name === "median-counter" ||
  (setting.name === "rumor-mongering" && setting.options.mode !== undefined && setting.options.mode !== "push") ||
  (setting.name === "push-then-pull" && setting.options.pull === "always")

/** Anti-entropy with one peer per round. */
export interface AntiEntropySetting {
  readonly mode: Exclude<Broadcast.Settings["antiEntropy"]["mode"], "off">
  /** Minimum age that a rumor must reach before anti-entropy includes it, in rounds. */
  readonly settling: number
}

/** Returns the broadcast options of the papers: rumors never expire, and anti-entropy runs only if it is set. */
export const broadcastOptions = (antiEntropy: AntiEntropySetting | undefined, isSynchronous: boolean) => ({
  ...Broadcast.defaults,
  retention: Infinity,
  dedupWindow: Infinity,
  antiEntropy: {
    mode: antiEntropy?.mode ?? "off" as const,
    interval: roundMillis,
    settling: (antiEntropy?.settling ?? 0) * roundMillis
  },
  pacing: {
    ...(isSynchronous ? { phase: 0 } : { jitter: 0.1 }),
    // with pull, nodes must run anti-entropy even if they have no rumors
    isAntiEntropyConstant: antiEntropy?.mode !== "push"
  }
})

/**
 * A run ends after this many rounds without a payload. Strategies that pull need more rounds, because several rounds
 * can pass in which no node happens to pull from a peer that has the rumor.
 */
export const quietRounds = { polling: 15, silent: 2 }
