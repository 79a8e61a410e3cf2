/**
 * Strategies for the conformance suite: each strategy with its default options, and variants that use its other
 * mechanisms.
 */
import * as DirectMail from "@effect-gossip/core/DirectMail"
import * as DirectMailWithRepair from "@effect-gossip/core/DirectMailWithRepair"
import * as PushThenPull from "@effect-gossip/core/PushThenPull"
import * as RumorMongering from "@effect-gossip/core/RumorMongering"
import type * as BroadcastSuite from "./suite/BroadcastSuite.ts"

export const strategies: { readonly [name: string]: BroadcastSuite.Options } = {
  DirectMailWithRepair: { strategy: DirectMailWithRepair.layer(), bounds: { spread: "2 seconds" } },
  DirectMail: { strategy: DirectMail.layer() },
  RumorMongering: { strategy: RumorMongering.layer() }
}

export const variants: { readonly [name: string]: BroadcastSuite.Options } = {
  "DirectMailWithRepair that only announces": {
    strategy: DirectMailWithRepair.layer({ fanOut: 0, extraAnnouncements: 0 })
  },
  "DirectMailWithRepair in groups": { strategy: DirectMailWithRepair.layer({ fanOut: 2 }) },
  PushThenPull: { strategy: PushThenPull.layer() },
  "PushThenPull that pulls always": { strategy: PushThenPull.layer({ pull: "always" }), talksWhenIdle: true },
  "RumorMongering by pull": { strategy: RumorMongering.layer({ mode: "pull" }), talksWhenIdle: true }
}
