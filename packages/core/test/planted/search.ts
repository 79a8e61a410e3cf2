/** Runs searches with and without a planted bug. */
import * as Swim from "@effect-gossip/core/Swim"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import type { Bug, Search } from "./bugs.ts"
import { during, type Plant } from "./plant.ts"

const nothing: Plant = () => () => {}

const options = ({ parts, swim, ...search }: Search, broken: Bug["plant"] = nothing) => {
  // these searches kill no process, so watches would only cost time
  const sound = parts ?? Swim.layer({ ...swim, watchedNeighbors: 0 })
  return { ...search, parts: typeof broken === "function" ? sound : broken.parts(sound) }
}

const plantOf = ({ plant }: Bug): Plant => typeof plant === "function" ? plant : nothing

/** Runs the search while the bug is planted. After a failure, tries at most `maxShrinks` simpler schedules. */
export const find = (bug: Bug, maxShrinks: number): Simulation.Exploration =>
  during(plantOf(bug), () => Simulation.explore({ ...options(bug.search, bug.plant), seeds: bug.seeds, maxShrinks }))

/** Runs the same search without the bug. */
export const control = (search: Search, seeds: number): Simulation.Exploration =>
  Simulation.explore({ ...options(search), seeds })

/** Replays a failed run, with or without the bug. */
export const replay = (bug: Bug, token: string, code: "planted" | "sound") => {
  const program = bug.search.program ?? (() => Effect.void)
  return code === "sound"
    ? Simulation.replay(options(bug.search), token, program)
    : during(plantOf(bug), () => Simulation.replay(options(bug.search, bug.plant), token, program))
}
