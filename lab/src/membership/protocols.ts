/** The membership protocols that the lab compares, keyed by their command-line names. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import type { GossipError } from "@effect-gossip/core/Gossip"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import type { MembershipProtocol } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import type * as Layer from "effect/Layer"
import * as Result from "effect/Result"
import { parseMillis } from "../shared/durations.ts"

/** Options of a protocol, as they appear in flags and JSON. */
export type Settings = { readonly [option: string]: string | number | boolean }

export interface Protocol {
  /** Title in plots. */
  readonly title: string
  /** Short description. */
  readonly about: string
  /** The options and their defaults. */
  readonly defaults: object
  /** Time until the traffic of an idle cluster no longer changes, in milliseconds. */
  readonly settle: number
  readonly layer: (settings: Settings) => Layer.Layer<MembershipProtocol, GossipError>
}

/** All protocols. */
export const protocols = {
  swim: {
    title: "Swim",
    about: "probes and gossip, with all of Lifeguard",
    defaults: Swim.defaults,
    settle: 60_000,
    layer: Swim.layer
  },
  heartbeat: {
    title: "Heartbeat",
    about: "heartbeats by gossip, and a φ accrual detector at each node",
    defaults: Heartbeat.defaults,
    settle: 30_000,
    layer: Heartbeat.layer
  },
  "cluster-bus": {
    title: "ClusterBus",
    about: "each node pings all others, and a majority decides",
    defaults: ClusterBus.defaults,
    settle: 15_000,
    layer: ClusterBus.layer
  }
} satisfies { readonly [name: string]: Protocol }

export type Name = keyof typeof protocols

export const names = Object.keys(protocols) as [Name, ...Array<Name>]

export const get = (name: Name): Protocol => protocols[name]

const plain = { localHealthMax: 1, nacks: false, suspicionMaxMultiplier: 1, buddySystem: false }

/** SWIM with different parts of Lifeguard. */
export const variants = {
  plain: { title: "SWIM", settings: plain },
  health: {
    title: "+ local health",
    settings: { ...plain, localHealthMax: Swim.defaults.localHealthMax, nacks: Swim.defaults.nacks }
  },
  suspicion: {
    title: "+ dynamic suspicion",
    settings: { ...plain, suspicionMaxMultiplier: Swim.defaults.suspicionMaxMultiplier }
  },
  buddy: { title: "+ buddy system", settings: { ...plain, buddySystem: Swim.defaults.buddySystem } },
  lifeguard: { title: "all of Lifeguard", settings: {} }
} satisfies { readonly [name: string]: { readonly title: string; readonly settings: Settings } }

export type Variant = keyof typeof variants

export const variantNames = Object.keys(variants) as [Variant, ...Array<Variant>]

/**
 * Parses options from strings: numbers, durations such as `2s`, and booleans. Fails with the first option that is
 * unknown or invalid.
 */
export const parseSettings = (
  name: Name,
  texts: { readonly [option: string]: string }
): Result.Result<Settings, string> => {
  const { defaults } = get(name)
  const settings: { [option: string]: string | number | boolean } = {}
  for (const [option, text] of Object.entries(texts)) {
    if (!(option in defaults)) {
      return Result.fail(`${name} has no option ${option}; it has ${Object.keys(defaults).join(", ")}`)
    }
    const value = text === "true" ? true : text === "false" ? false : parseMillis(text) ?? Number(text)
    if (typeof value === "number" && Number.isNaN(value)) {
      return Result.fail(`${option}=${text} is neither a number, nor a duration such as 2s, nor true or false`)
    }
    settings[option] = value
  }
  return Result.succeed(settings)
}
