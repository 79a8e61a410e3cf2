import * as Identity from "@effect-gossip/core/Identity"
import * as MembershipSuite from "@effect-gossip/testkit/MembershipSuite"
import * as SimulatedSignatures from "@effect-gossip/testkit/SimulatedSignatures"
import * as Base64 from "effect/encoding/Base64"
import * as Layer from "effect/Layer"
import * as Redacted from "effect/Redacted"
import { protocols } from "../membership/protocols.ts"

// the suite gives all nodes the same layer, and a restarted node must keep its key to return in time
const privateKey = Redacted.make(Base64.encode(new Uint8Array(32)))
const identity = Layer.provide(Identity.layer({ privateKey }), SimulatedSignatures.layer)

for (const [name, optionsFor] of Object.entries(protocols)) {
  const { options } = optionsFor(5)
  MembershipSuite.suite(`${name} with identities`, { ...options, protocol: Layer.merge(options.protocol, identity) })
}
