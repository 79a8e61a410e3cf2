import * as Duration from "effect/Duration"
import { boundsOf, type Case, casesOf, runCase } from "../../support/conformance.ts"
import { changes } from "./changes.ts"
import { failing } from "./failing.ts"
import type { Fixture, Setup } from "./fixture.ts"
import { joining } from "./joining.ts"
import { leaving } from "./leaving.ts"
import { loss } from "./loss.ts"
import { metadata } from "./metadata.ts"
import { names } from "./names.ts"
import { defaults, type Options } from "./options.ts"
import { partitions } from "./partitions.ts"
import { pauses } from "./pauses.ts"
import { traffic } from "./traffic.ts"

/** Returns all tests of the suite. */
export const cases = (options: Options): ReadonlyArray<Case> => {
  const { membership } = options
  const minorityDeclaresDeath = options.minorityDeclaresDeath ?? defaults.minorityDeclaresDeath
  return casesOf<Fixture, Setup>(options, {
    sizes: options.nodes ?? defaults.nodes,
    // some tests crash one node and stop another one, and the remaining nodes must be a majority
    minimumSize: 4,
    boundsOf: (nodes) => boundsOf(defaults.bounds, options.bounds, nodes),
    run: ({ bounds, condition, link, nodes, seed }, test, setup) =>
      runCase(condition, { nodes, seed, link, parts: membership, ...setup?.(nodes) }, (sim) =>
        test({
          sim,
          names: sim.nodes.map((node) => node.name),
          bounds,
          minorityDeclaresDeath,
          outage: Duration.fromInputUnsafe(options.outage ?? defaults.outage)
        })),
    reliable: (group) => {
      joining(group("joining"))
      leaving(group("leaving"))
      failing(group("failing"))
      partitions(group("partitions"), minorityDeclaresDeath)
      pauses(group("pauses"))
      metadata(group("metadata"))
      names(group("names"))
      changes(group("changes"))
      traffic(group("traffic"))
    },
    lossy: loss
  })
}
