/**
 * A `Discovery` that lists the running nodes in a `LeaseStore`. The program does not have to use leases.
 *
 * Each node keeps its address in a record, and renews that record once a second. A record that stops changing is
 * stale: the other nodes leave it out of their lookups, and delete it unless it belongs to a member.
 *
 * **Example** (Nodes that share only a database)
 *
 * ```ts import.meta.vitest check
 * import { Gossip, Swim } from "@effect-gossip/core"
 * import { SqlLeaseStore, StoreDiscovery } from "@effect-gossip/lease"
 * import { Layer } from "effect"
 *
 * // this layer needs a transport and a SqlClient
 * const Node = Gossip.layer({ name: "a", discovery: "byo" }).pipe(
 *   Layer.provide([Swim.layer(), StoreDiscovery.layer]),
 *   Layer.provide(SqlLeaseStore.layer)
 * )
 * ```
 *
 * @since 0.1.0
 */

import { layerPart, makeWarn, markAsUsed, withinAtStop } from "@effect-gossip/core/AddOn"
import { Address } from "@effect-gossip/core/Address"
import { Discovery, type Registration, type Self } from "@effect-gossip/core/Discovery"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type { LeaseError, LeaseStoreFailed } from "./errors.ts"
import { NodeId } from "./internal/fields.ts"
import { withDeadline } from "./internal/store/storeDeadline.ts"
import { randomId } from "./internal/store/storeSession.ts"
import { type Entry, LeaseStore } from "./LeaseStore.ts"

// Each node has a record whose key begins with this prefix. The session records of `Lease.layer` also contain
// addresses, but cannot be used here. They appear only after the node has started, and only if the program uses leases.
const prefix = "node-"

/**
 * Time between two renewals of a node's record, in milliseconds. All nodes must use the same value, because a node
 * measures the age of other records by counting its own renewals.
 */
const interval = 1000

/** Time that the store has to answer, in milliseconds. */
const timeout = 2500

/**
 * The record of another node is stale if it stays the same while this node renews its own record this many times.
 * Counting renewals is safer than using a clock, because the count stops while the store is down.
 */
const staleAfter = 4

/** Maximum number of stale records that a node deletes or reads again at the same time. */
const concurrency = 8

const NodeRecord = Schema.fromJsonString(Schema.Struct({
  address: Address,
  /** Counts the renewals, so that each one writes a different value. */
  renewal: Schema.Int,
  /** The name of the node. It is present from the first time that the node is ready, until the node leaves. */
  ready: Schema.optionalKey(NodeId)
}))
const encode = Schema.encodeSync(NodeRecord)
const decode = Schema.decodeOption(NodeRecord)

/** A record of another node. `node` is its content, which an empty record lacks. */
interface Decoded extends Entry {
  readonly node: typeof NodeRecord.Type | undefined
}

/**
 * Leaves out each unreadable record. It can belong to another release, so it is neither used nor deleted. An empty
 * record has no data that could be lost, so it stays in the result, and is deleted once it is stale.
 */
const decodeAll = (entries: ReadonlyArray<Entry>): ReadonlyArray<Decoded> =>
  entries
    .map(({ key, value, version }) => ({ key, value, version, node: Option.getOrUndefined(decode(value)) }))
    .filter(({ node, value }) => node !== undefined || value === "")

interface WatchedRecord {
  readonly version: string
  /** Whether this node has seen the record change, and not only seen that it exists. */
  readonly isRenewed: boolean
  /** The number of this node's successful renewals in a row since it first saw this version. */
  age: number
}

/** Finds the records that nobody renews. */
class Staleness {
  #records = new Map<string, WatchedRecord>()
  #lastRequested = 0
  #lastObserved = 0

  /** Returns the sequence number for a list that is requested now. */
  nextSequence(): number {
    this.#lastRequested++
    return this.#lastRequested
  }

  observe(entries: ReadonlyArray<Entry>, sequence: number): void {
    // Ignore this list if a later request was answered first. Any change of a version counts as a renewal, so a step
    // back to an older version would make a crashed node look alive.
    if (sequence <= this.#lastObserved) return
    this.#lastObserved = sequence
    this.#records = new Map(entries.map(({ key, version }) => {
      const known = this.#records.get(key)
      return [key, known?.version === version ? known : { version, isRenewed: known !== undefined, age: 0 }]
    }))
  }

  /**
   * Counts a renewal of this node's record. A failed renewal resets all ages to 0, because the other nodes may not have
   * reached the store either.
   */
  countOwnRenewal({ hasSucceeded }: { readonly hasSucceeded: boolean }): void {
    for (const record of this.#records.values()) record.age = hasSucceeded ? record.age + 1 : 0
  }

  isRenewed({ key }: Entry): boolean {
    return this.#records.get(key)?.isRenewed === true
  }

  isStale({ key }: Entry): boolean {
    return (this.#records.get(key)?.age ?? 0) >= staleAfter
  }
}

/**
 * Returns the stale records that this node may delete.
 *
 * A stale record must stay if a member has its address, even a suspected one. That member may only be cut off from the
 * store, and a new node must still find it. But if a fresh record has the same address, a new process has taken that
 * address, and the stale record can be deleted. Without this rule, a crash loop would leave one record for each restart,
 * because the new processes do not live long enough to delete the old records themselves.
 */
const findAbandoned = (entries: ReadonlyArray<Decoded>, staleness: Staleness, self: Self | undefined) => {
  const addressOf = ({ node }: Decoded) => node?.address
  const freshAddresses = new Set(entries.filter((entry) => !staleness.isStale(entry)).map(addressOf))
  const belongsToMember = (address: Address | undefined) =>
    address !== undefined && self?.hasMemberAt(address) === true && !freshAddresses.has(address)
  return new Set(entries.filter((entry) => staleness.isStale(entry) && !belongsToMember(addressOf(entry))))
}

/**
 * Returns the key of this node's record, and an effect that writes the record. Closing the scope deletes the record.
 */
const ownRecord = Effect.fnUntraced(function*(store: LeaseStore["Service"], address: Address, self?: Self) {
  const key = prefix + (yield* randomId)
  /** The version that the next write expects. If it is `undefined`, that write tries to create the record. */
  let version: string | undefined
  let renewal = 0
  const reload = Effect.map(store.read(key), (entry) => {
    version = Option.getOrUndefined(entry)?.version
    return version
  })
  const nextValue = () => {
    const record = { address, renewal }
    renewal++
    return encode(self?.hasBeenReady() ? { ...record, ready: self.name } : record)
  }
  const write = Effect.suspend(() => store.compareAndSet(key, version, nextValue())).pipe(
    Effect.map((written) => {
      version = Option.getOrUndefined(written)
      return version
    })
  )
  const remove = Effect.flatMap(
    reload,
    (found) => found === undefined ? Effect.succeed(true) : store.delete(key, found)
  )
  // Repeat the removal until it succeeds. An interrupted renewal can still reach the store between the `read` and the
  // `delete`, and then changes the version.
  yield* Effect.addFinalizer(() =>
    Effect.ignore(withinAtStop(interval, Effect.repeat(remove, { until: (isGone) => isGone })))
  )
  // After a conflict, read the current version, and write again.
  const renew: Effect.Effect<void, LeaseError<LeaseStoreFailed>> = Effect.flatMap(
    write,
    (written) => written === undefined ? Effect.andThen(reload, renew) : Effect.void
  )
  return { key, renew }
})

/** Returns the other nodes that still renew their records, and deletes the abandoned records. */
const readOthers = Effect.fnUntraced(
  function*(store: LeaseStore["Service"], ownKey: string, staleness: Staleness, self: Self | undefined) {
    const sequence = staleness.nextSequence()
    const entries = (yield* store.list).filter(({ key }) => key.startsWith(prefix) && key !== ownKey)
    staleness.observe(entries, sequence)
    const records = decodeAll(entries)
    const abandoned = findAbandoned(records, staleness, self)

    const isStillRenewed = ({ key, version }: Entry) =>
      Effect.map(store.read(key), Option.exists((entry) => entry.version !== version))
    const keepOrDiscard = Effect.fnUntraced(function*(record: Decoded) {
      if (!staleness.isStale(record)) return true
      if (abandoned.has(record)) yield* store.delete(record.key, record.version)
      // Leave a stale record out of the result, even if it stays in the store, unless a second read shows a renewal.
      // The record could belong to a crashed process, and this node would otherwise wait for that process without end.
      return yield* isStillRenewed(record)
    })
    const live = yield* Effect.filter(records, keepOrDiscard, { concurrency })
    return live.flatMap((record) =>
      record.node === undefined ? [] : [{ ...record.node, isRenewed: staleness.isRenewed(record) }]
    )
  }
)

const register = Effect.fnUntraced(
  function*(storeWithoutDeadline: LeaseStore["Service"], address: Address, self?: Self) {
    const store = withDeadline(storeWithoutDeadline, timeout)
    const warn = yield* makeWarn({ address })
    const record = yield* ownRecord(store, address, self)
    const staleness = new Staleness()
    const firstRenewalEnded = Latch.makeUnsafe()
    let failure: LeaseError<LeaseStoreFailed> | undefined

    const renew = Effect.gen(function*() {
      failure = yield* Effect.match(record.renew, { onFailure: (error) => error, onSuccess: () => undefined })
      if (failure !== undefined) warn("register", `new nodes may not find this node: ${failure.message}`)
      staleness.countOwnRenewal({ hasSucceeded: failure === undefined })
      yield* firstRenewalEnded.open
    })
    yield* Effect.forkScoped(Effect.forever(Effect.all([renew, Effect.sleep(interval)], { concurrency: 2 })))

    const others = Effect.gen(function*() {
      // Wait for this node's first write before reading. If two nodes start together, at least one then sees the other.
      yield* firstRenewalEnded.await
      if (failure !== undefined) return yield* failure
      return yield* readOthers(store, record.key, staleness, self)
    })
    return {
      lookup: Effect.map(others, (nodes) => nodes.map(({ address }) => address)),
      readyNodes: Effect.map(
        others,
        (nodes) => nodes.flatMap(({ address, isRenewed, ready: name }) => name ? [{ name, address, isRenewed }] : [])
      )
    } satisfies Registration
  }
)

/**
 * Makes the service of {@link layer}.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make: Effect.Effect<Discovery["Service"], never, LeaseStore> = LeaseStore.useSync((store) => {
  markAsUsed(store)
  return { register: (address: Address, self?: Self) => register(store, address, self), listsOnlyRunningNodes: true }
})

/**
 * Finds the nodes that use this layer with the same `LeaseStore`.
 *
 * **Details**
 *
 * Each node writes its address once a second, and deletes it when it stops. If the store lists running nodes that have
 * been ready, a new node is not ready until it has synced with one of them. If all listed nodes have crashed, a new
 * node needs up to 7 s to see that nobody renews their records. If they crash while the new node is already trying to
 * reach them, it can need about 10 s to become ready. If they crash just after its join, the new node can wait
 * more than a minute for their data.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<Discovery, never, LeaseStore> = layerPart(Discovery, "StoreDiscovery", make)
