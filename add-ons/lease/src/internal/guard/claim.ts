/**
 * A claim tells other nodes which lease store a node uses. The node publishes it as an announcement: a named value in
 * its answer to `LocalNode.queryNodeInfo`, which other nodes can read before they join. `storeGuard.ts` uses the claims
 * to find rivals, which `rivals.ts` defines.
 */
import { Address } from "@effect-gossip/core/Address"
import type { Answer } from "@effect-gossip/core/LocalNode"
import { fieldId, toCodec } from "effect/encoding/SchemaBinary"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { Uint48 } from "../fields.ts"

/** The name of the announcement. */
export const claimName = "effect-gossip/leases"

const Claim = Schema.Struct({
  /** Describes the store. Nodes compare this text, so its wording is part of the protocol. */
  source: Schema.String.check(Schema.isMaxLength(2048)).pipe(fieldId(1)),
  /** The advertised address, which tells two nodes with one name apart. */
  address: Address.pipe(fieldId(2)),
  /**
   * - `Checking`: the node is asking the others for their claims.
   * - `Waiting`: the node yields to a rival, or has not joined yet. It checks again before it becomes active.
   * - `Active`: the node has found no rival. Only in this state does it take leases.
   */
  state: Schema.Literals(["Checking", "Waiting", "Active"]).pipe(fieldId(3)),
  /** How long the node has been `Active`, in milliseconds. Of two active rivals, the one with the lower age yields. */
  age: Schema.optionalKey(Uint48).pipe(fieldId(4)),
  /**
   * If this node is `Waiting`, the address of the active rival that it has found. Other nodes then ask that rival too.
   */
  rival: Schema.optionalKey(Address).pipe(fieldId(5))
})

export type Claim = typeof Claim.Type

export const encodeClaim = (claim: Claim): Uint8Array => Schema.encodeSync(toCodec(Claim))(claim)

/** Returns the claim in the answer of a node, if that node uses leases. */
export const claimOf = (answer: Answer): Claim | undefined => {
  const bytes = answer._tag === "Accepted" ? answer.announcements.get(claimName) : undefined
  return bytes && Option.getOrUndefined(Schema.decodeUnknownOption(toCodec(Claim))(bytes))
}
