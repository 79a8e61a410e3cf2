/**
 * Reconciliation of two sets: two nodes find the differences between their sets, and each sends the entries that the
 * other lacks.
 *
 * A set implements {@link Reconcilable}. The node that opens a {@link Session} sends requests, and the other node
 * answers each of them with {@link respond}. A protocol that uses datagrams instead of requests calls {@link describe}
 * and {@link compare} directly.
 */
export { maxEntrySize } from "./entryPacker.ts"
export { ItemIndex } from "./itemIndex.ts"
export { hash, type HashKey, type Item } from "./items.ts"
export { compare, describe, type Differences, root } from "./ranges.ts"
export { Mode, type Reconcilable, Strategy } from "./reconcilable.ts"
export { respond } from "./responder.ts"
export { defaults, type Options, type Report, Session } from "./session.ts"
