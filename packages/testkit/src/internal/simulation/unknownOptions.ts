/**
 * Refuses options that the simulator does not know. Vitest checks no types, so a test with a misspelled option would
 * otherwise pass without testing what it names.
 */
import * as Gossip from "@effect-gossip/core/Gossip"
import { findUnknown } from "@effect-gossip/core/internal/testing"
import * as Effect from "effect/Effect"
import type { Options, ProgramOptions, RunOptions } from "../../Simulation.ts"
import { findUnknownOption, type UnknownOption, unknownOption } from "../optionNames.ts"
import { InvalidOption, SimulationError } from "./errors.ts"

/** The options of `Simulation.make`. */
const makeOptions = {
  nodes: true,
  seed: true,
  gossip: true,
  parts: true,
  layer: true,
  addresses: true,
  hosts: true,
  start: true,
  allowDefects: true,
  minimumLogLevel: true,
  trace: true
} satisfies Record<Exclude<keyof Options, "link">, true>

/** The options of all ways to run a simulation, so that a search and its replay can share one object. */
const simulationOptions = {
  ...makeOptions,
  link: true,
  faults: true,
  invariants: true,
  checkEvery: true,
  settle: true,
  atMost: true,
  startTime: true,
  hostAccess: true,
  seeds: true,
  maxShrinks: true,
  onRun: true,
  title: true,
  program: true
} satisfies Record<keyof RunOptions | keyof ProgramOptions<never, never, never, never>, true>

const refuse = (unknown: UnknownOption) => Effect.fail(new SimulationError({ reason: new InvalidOption(unknown) }))

/** Fails if the name of an option is not a key of `known`. */
export const checkOptions = (options: object, known: object): Effect.Effect<void, SimulationError> => {
  const unknown = findUnknownOption(options, known)
  return unknown === undefined ? Effect.void : refuse(unknown)
}

export const checkSimulationOptions = (options: object) => checkOptions(options, simulationOptions)

/** Refuses the options that only a run or a search applies, because `Simulation.make` would ignore them. */
export const checkMakeOptions = (options: object): Effect.Effect<void, SimulationError> => {
  for (const [option, value] of Object.entries(options)) {
    const isIgnored = option in simulationOptions && !(option in makeOptions)
    if (!isIgnored || value === undefined) continue
    const advice = option === "link"
      ? "Pass it to `SimulatedNetwork.layer`"
      : "Use `it.simulation` or `Simulation.runSync`"
    return refuse({ option, problem: `\`Simulation.make\` does not apply this option. ${advice}` })
  }
  return Effect.void
}

/** Checks the value of the option `gossip` for one node. */
export const checkGossipOptions = (options: object): Effect.Effect<void, SimulationError> => {
  const [unknown] = findUnknown(Gossip.Options.ast, options, "gossip.")
  return unknown === undefined ? Effect.void : refuse(unknownOption(unknown.option, unknown.known))
}
