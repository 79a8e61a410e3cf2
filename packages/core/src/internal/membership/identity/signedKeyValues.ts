/** With identities, each key-value of `Heartbeat` has its own signature, because nodes forward them in any grouping. */
import type { MembershipState } from "../membershipState.ts"
import type { Entry } from "../memberTable.ts"
import type { KeyValueState } from "../phi/keyValueState.ts"
import type { KeyValueDelta } from "../phi/messages.ts"
import { keyValueContent, purpose } from "./signedContent.ts"

/** Signs the key-values of this node that have no signature yet. */
export const signKeyValues = ({ context, identity }: MembershipState, own: KeyValueState): void => {
  if (identity === undefined) return
  for (const [key, entry] of own.entries) {
    if (entry.signature !== undefined) continue
    const content = keyValueContent(identity.cluster, context, own.generation, { key, ...entry })
    own.entries.set(key, { ...entry, signature: identity.signer.sign(purpose, content) })
  }
}

/** Returns whether a member has signed all new key-values of a delta. Always true without identities. */
export const isSignedDelta = (
  { context, identity }: MembershipState,
  { publicKey, state }: Entry,
  known: KeyValueState,
  { generation, keyValues }: KeyValueDelta
): boolean => {
  if (identity === undefined) return true
  const { cluster, signer } = identity
  const isSigned = publicKey !== undefined && !signer.isRevoked(publicKey) && keyValues.every((each) => {
    if (generation === known.generation && each.version <= known.version) return true
    const content = keyValueContent(cluster, state, generation, each)
    return each.signature !== undefined && signer.verify(publicKey, purpose, content, each.signature)
  })
  if (!isSigned) context.count("drops", "BadSignature")
  return isSigned
}
