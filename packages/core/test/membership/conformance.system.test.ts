/** The full suite for the default protocol. `pnpm test:scale` runs it for all protocols and larger clusters. */
import { scaled } from "../support/scale.ts"
import { protocols } from "./protocols.ts"
import * as MembershipSuite from "./suite/MembershipSuite.ts"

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
