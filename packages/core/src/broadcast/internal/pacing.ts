import * as Context from "effect/Context"
import type { Options } from "./environment.ts"

/**
 * Overrides the timing of the broadcast protocol's rounds for a whole node (see `Pacing` in `environment.ts`). The
 * playground provides it.
 */
export const Pacing = Context.Reference<Options["pacing"]>(
  "@effect-gossip/core/broadcast/internal/pacing/Pacing",
  {
    defaultValue: () => undefined
  }
)
