/** A brief run of the suite for each protocol. `conformance.system.test.ts` has the full runs. */
import { briefly } from "../support/conformance.ts"
import { protocols } from "./protocols.ts"
import * as MembershipSuite from "./suite/MembershipSuite.ts"

for (const [name, optionsFor] of Object.entries(protocols)) {
  MembershipSuite.suite(name, { ...optionsFor(4).options, nodes: [4], ...briefly("joining", "leaving", "failing") })
}
