/**
 * The full suite for the default strategy, and a brief run for each strategy and each variant. `pnpm test:scale` runs the
 * full suite for all strategies and larger clusters.
 */
import { briefly } from "../support/conformance.ts"
import { isScale } from "../support/scale.ts"
import { strategies, variants } from "./strategies.ts"
import * as BroadcastSuite from "./suite/BroadcastSuite.ts"

for (const [name, options] of Object.entries(strategies)) {
  if (!isScale) BroadcastSuite.suite(name, { ...options, nodes: [4], ...briefly("spreading", "churn") })
}

for (const [name, options] of Object.entries(variants)) {
  BroadcastSuite.suite(name, { ...options, nodes: [5], ...briefly("spreading", "churn") })
}

for (const [name, options] of Object.entries({ ...strategies, ...variants })) {
  if (isScale || name === "DirectMailWithRepair") BroadcastSuite.suite(name, options)
  if (isScale) {
    BroadcastSuite.suite(name, {
      ...options,
      nodes: [40, 100],
      bounds: { spread: "20 seconds", repaired: "2 minutes" },
      timeout: "10 minutes"
    })
  }
}
