/** Everything that decides a run: the settings, and the steps of the visitor. The URL contains all of it. */
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { roundMillis } from "../../../../lab/src/epidemics/strategies.ts"

/** Virtual time passes in ticks of this many milliseconds. Steps happen between ticks. */
export const tickMillis = 50

export const ticksPerRound = roundMillis / tickMillis

/** The latency of each link. The three datagrams of a push-pull exchange fit into a round, and a probe is in time. */
export const hopMillis = 100

/** A run ends after half an hour of virtual time. */
export const maxTicks = 30 * 60_000 / tickMillis

export const maxSteps = 200

export const maxNodes = 100

const whole = (minimum: number, maximum: number) =>
  Schema.FiniteFromString.check(Schema.isInt(), Schema.isBetween({ minimum, maximum }))

const Settings = Schema.Struct({
  /** A run shows either the spread of a message by `method`, or the detection of a crash by `detector`. */
  view: Schema.Literals(["spread", "crash"]),
  seed: Schema.String.check(Schema.isBetweenLength(1, 32)),
  nodes: whole(2, maxNodes),
  method: Schema.Literals(["mail", "rumor", "anti-entropy", "default"]),
  mode: Schema.Literals(["push", "pull", "pushPull"]),
  /** The counter of rumor mongering. */
  k: whole(1, 5),
  /** Percentage of the packets that the network loses. */
  loss: whole(0, 30),
  detector: Schema.Literals(["swim", "phi", "bus"])
})

export type Settings = typeof Settings.Type

export const defaults: Settings = {
  view: "spread",
  seed: "1",
  nodes: 50,
  method: "rumor",
  mode: "push",
  k: 2,
  loss: 0,
  detector: "swim"
}

const kinds = ["publish", "kill", "start", "cut", "heal", "repair"] as const

/** `node` is the index of a node. A cut separates the nodes below this index from the others. */
export interface Action {
  readonly kind: typeof kinds[number]
  readonly node: number
}

export interface Step extends Action {
  readonly tick: number
}

export interface Scenario {
  readonly settings: Settings
  /** In the order of their ticks. */
  readonly steps: ReadonlyArray<Step>
  /** The page skips the ticks before this one. This does not change the run, so the URL omits it. */
  readonly from?: number
}

/**
 * The run of a visitor without a link. It must show an epidemic within two seconds. So it has few nodes, which start fast,
 * and it begins just before the third round.
 */
export const opening: Scenario = {
  settings: { ...defaults, nodes: 14 },
  steps: [{ tick: 0, kind: "publish", node: 0 }],
  from: 3 * ticksPerRound - 1
}

/** Returns the run that follows a change of the settings. It has a message or a crash, so that it shows their effect. */
export const withSettings = (before: Scenario, settings: Settings): Scenario => {
  if (settings.view === "spread") return { settings, steps: opening.steps }
  // another protocol gets the same crash, so that the visitor can compare them
  const isComparison = settings.detector !== before.settings.detector && before.steps.length > 0
  return { settings, steps: isComparison ? before.steps : [{ tick: 0, kind: "kill", node: settings.nodes >> 1 }] }
}

export const nameOf = (node: number): string => `n${node}`

const StepParts = Schema.Tuple([whole(0, maxTicks), Schema.Literals(kinds), whole(0, maxNodes - 1)])

/** Reads the fragment of a URL. Invalid settings get their defaults, and invalid steps are left out. */
export const parse = (fragment: string): Scenario => {
  const params = new URLSearchParams(fragment.replace(/^#/, ""))
  const given = Object.entries(Settings.fields).flatMap(([name, schema]) =>
    Option.toArray(Schema.decodeUnknownOption(schema)(params.get(name))).map((value) => [name, value])
  )
  const settings: Settings = { ...defaults, ...Object.fromEntries(given) }
  const steps = (params.get("steps") ?? "").split("_", maxSteps)
    .flatMap((text) => Option.toArray(Schema.decodeUnknownOption(StepParts)(text.split("."))))
    .map(([tick, kind, node]) => ({ tick, kind, node }))
    .filter(({ node }) => node < settings.nodes)
  return { settings, steps: steps.sort((a, b) => a.tick - b.tick) }
}

/** Returns the fragment of the URL. It has all settings, so that a link survives a change of the defaults. */
export const format = ({ settings, steps }: Scenario): string => {
  const params = new URLSearchParams(Schema.encodeSync(Settings)(settings))
  if (steps.length > 0) params.set("steps", steps.map(({ kind, node, tick }) => `${tick}.${kind}.${node}`).join("_"))
  return `#${params}`
}
