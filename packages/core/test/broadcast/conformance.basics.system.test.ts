/**
 * A brief run of the suite for the main strategies. `conformance.system.test.ts` has the full runs and the variants.
 */
import { briefly } from "../support/conformance.ts"
import { strategies } from "./strategies.ts"
import * as BroadcastSuite from "./suite/BroadcastSuite.ts"

for (const [name, options] of Object.entries(strategies)) {
  BroadcastSuite.suite(name, { ...options, nodes: [4], ...briefly("spreading", "churn") })
}
