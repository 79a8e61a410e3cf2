import type { GossipMachineSettings } from "../gossipMachine.ts"

/** The options of `Swim`, with times in milliseconds. */
export interface SwimSettings extends GossipMachineSettings {
  readonly probeTimeout: number
  readonly indirectProbes: number
  readonly streamProbe: boolean
  readonly watchedNeighbors: number
  readonly localHealthMax: number
  readonly nacks: boolean
  readonly buddySystem: boolean
}
