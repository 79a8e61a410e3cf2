/**
 * The full suite for the default protocol, and a brief run for each protocol. `pnpm test:scale` runs the full suite for
 * all protocols and larger clusters.
 */
import { briefly } from "../support/conformance.ts"
import { scaled } from "../support/scale.ts"
import { protocols } from "./protocols.ts"
import * as MembershipSuite from "./suite/MembershipSuite.ts"

for (const [name, optionsFor] of scaled(Object.entries(protocols), [])) {
  MembershipSuite.suite(name, { ...optionsFor(4).options, nodes: [4], ...briefly("joining", "leaving", "failing") })
}

for (const name of scaled(["Swim"], Object.keys(protocols))) {
  for (const nodes of scaled([5], [5, 50, 200])) {
    MembershipSuite.suite(name, {
      ...protocols[name]!(nodes).options,
      nodes: [nodes],
      // The long partition of 200 nodes with ClusterBus can take about 20 minutes of real time.
      timeout: scaled("1 minute", "1 hour")
    })
  }
}
