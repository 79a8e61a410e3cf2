/** Connects each method of spreading to the lab's set-up of a node, and to the lab's theory. */
import type * as Broadcast from "@effect-gossip/core/Broadcast"
import * as DirectMailWithRepair from "@effect-gossip/core/DirectMailWithRepair"
import * as PeerSelection from "@effect-gossip/core/PeerSelection"
import { Strategy, type StrategyInstance } from "@effect-gossip/core/Strategy"
import * as Layer from "effect/Layer"
import * as Strategies from "../../../../lab/src/epidemics/strategies.ts"
import * as Theory from "../../../../lab/src/epidemics/theory.ts"
import { Pacing } from "../../../../packages/core/src/broadcast/internal/pacing.ts"
import { RumorMongering } from "../../../../packages/core/src/broadcast/internal/strategies/rumorMongering.ts"
import type { Settings } from "./scenario.ts"

const strategyOf = ({ k, method, mode }: Settings): Strategies.StrategySetting =>
  method === "mail"
    ? { name: "direct-mail", options: {} }
    : method === "rumor"
    ? { name: "rumor-mongering", options: { mode, k, eager: false } }
    : { name: "none" }

/** The methods of the papers run in synchronous rounds. The default strategy runs as it does in production. */
export const hasRounds = ({ method }: Settings): boolean => method !== "default"

/** A repair uses `pull`, because in the other modes a node that has missed the only rumor starts no comparison. */
const antiEntropyOf = ({ method, mode }: Settings) =>
  Strategies.antiEntropyOptions({ mode: method === "anti-entropy" ? mode : "pull", settling: 0 })

const observed = (strategy: Strategy, onInstance: (instance: StrategyInstance) => void): Strategy => ({
  ...strategy,
  make: (host) => {
    const instance = strategy.make(host)
    onInstance(instance)
    return instance
  }
})

/** Makes a node use the chosen method. With direct mail and rumors, anti-entropy runs only during a repair. */
export const layer = (
  settings: Settings,
  isRepairing: () => boolean,
  onInstance: (instance: StrategyInstance) => void
): Layer.Layer<never> =>
  !hasRounds(settings) ? Layer.orDie(DirectMailWithRepair.layer()) : Layer.mergeAll(
    Layer.succeed(Strategy, observed(Strategies.make(strategyOf(settings)), onInstance)),
    PeerSelection.layerUniform,
    Layer.succeed(Pacing, {
      phase: 0,
      isAntiEntropyPaused: () => settings.method !== "anti-entropy" && !isRepairing()
    })
  )

/** Rumors outlast every run. */
export const broadcast = (settings: Settings): Broadcast.Options => ({
  retention: "1 day",
  dedupWindow: "1 day",
  ...hasRounds(settings) && { antiEntropy: antiEntropyOf(settings) }
})

/** Returns whether a node with this strategy will still send a message that it has. Anti-entropy never stops. */
export const isSending = (
  { method }: Settings,
  instance: StrategyInstance | undefined,
  publishedAt: number
): boolean => {
  if (method === "anti-entropy" || method === "default") return true
  // The network does not show whether a node still spreads a rumor: with `pull`, it is silent until a peer asks.
  return instance instanceof RumorMongering &&
    [...instance["hot"].values()].some(({ rumor }) => rumor.publishedAt >= publishedAt)
}

/**
 * Returns the expected number of nodes with the message after each of the first rounds, from round 0 on. The default
 * strategy has no formula, and is compared with direct mail.
 */
export const expected = ({ k, loss, method, mode }: Settings, nodes: number, rounds: number): Array<number> => {
  const curve = method === "mail" || method === "default"
    ? Theory.directMailCurve(nodes, loss / 100)
    : method === "rumor"
    ? Theory.rumorCurve(mode, k, nodes, loss / 100)
    : Theory.antiEntropyCurve(mode, nodes, loss / 100)
  return Array.from({ length: rounds + 1 }, () => curve.next().value * nodes)
}
