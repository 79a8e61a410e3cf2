/** The internal parts of core with which the lab compares two sets. */
export { ItemIndex } from "../../../packages/core/src/reconciliation/itemIndex.ts"
export { hash, type HashKey, type Item } from "../../../packages/core/src/reconciliation/items.ts"
export { forEachEntry, SessionRequest, SessionResponse } from "../../../packages/core/src/reconciliation/messages.ts"
export { ComparisonMethod, type Reconcilable } from "../../../packages/core/src/reconciliation/reconcilable.ts"
export { respond } from "../../../packages/core/src/reconciliation/responder.ts"
export { defaults, Session } from "../../../packages/core/src/reconciliation/session.ts"
export { envelopeSize } from "../../../packages/core/src/replication/internal/antiEntropy/session.ts"
