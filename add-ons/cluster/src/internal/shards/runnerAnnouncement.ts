/**
 * Announces that this process is a runner, and finds the runners whose settings do not fit its own.
 *
 * Runners with different values of `shardsPerGroup` must not host shards at the same time. An entity would
 * otherwise belong to two shards with two locks, and could run twice.
 *
 * A runner writes a **label** with its number, such as `shard-count:300`, to the storage of the locks. It then reads
 * the labels of the others. So of two runners with different numbers (a **conflict**), at least one sees the other.
 *
 * The runner also announces the number in its gossip metadata. The metadata remains when the label is gone: while the
 * entities of a stopping runner finish, and during an outage of the storage.
 *
 * A runner whose locks are leases is also in conflict with a runner whose locks are in a database. These two share no
 * storage, so only their metadata shows the conflict, and both can start before gossip has delivered it. The one that
 * became a runner later then resigns.
 */
import { Membership } from "@effect-gossip/core/Membership"
import { type Condition, Readiness } from "@effect-gossip/core/Readiness"
import { Status } from "@effect-gossip/core/Status"
import * as Clock from "effect/Clock"
import type { Runner } from "effect/cluster/Runner"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import * as Struct from "effect/Struct"
import { infoOf, noRunner, RunnerInfo, toInfo } from "../runnerInfo.ts"

export const labelPrefix = "shard-count:"

export const isLabel = (name: string): boolean => name.startsWith(labelPrefix)

/** Returns the number of shards in a label. For `shard-count:300`, and for the lease `shard-count:300:17`, it is 300. */
const countOf = (label: string) => Number.parseInt(label.slice(labelPrefix.length))

const remedies = {
  WrongShardCount: "Give all runners the same shardsPerGroup. To change it, stop all runners with the former value",
  WrongStorage: "Give all runners the same option storage. To change it, stop all runners with the former value"
}

/** A label, with the name of the runner that has written it. */
interface RunnerLabel {
  readonly label: string
  readonly runner: string
}

interface Conflict {
  readonly kind: keyof typeof remedies
  readonly message: string
}

type Locks = "Leases" | "Database"

const lockDescriptions: Record<Locks, string> = { Leases: "leases", Database: "in a database" }

/** Returns the kind of locks in the metadata of a member, if the member has announced one. */
const locksOf = ({ hasLeases }: ReturnType<typeof infoOf>): Locks | undefined => {
  if (hasLeases === undefined) return undefined
  return hasLeases ? "Leases" : "Database"
}

export const make = Effect.fnUntraced(function*(locks: Locks) {
  const hasLeases = locks === "Leases"
  const otherLocks: Locks = hasLeases ? "Database" : "Leases"
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const readiness = yield* Readiness
  const scope = yield* Effect.scope
  const { shardsPerGroup: shards } = yield* ShardingConfig
  const { id: self } = yield* membership.self
  /** The condition of the node's readiness. It exists only after `blockReadiness`. */
  let condition: Condition | undefined
  /** The last reported conflict. The next announcement clears it. */
  let conflict: Conflict | undefined
  /** The time of the last announcement, in Unix milliseconds. */
  let since: number | undefined
  let isAnnounced = false

  const clearMetadata = Effect.suspend(() => {
    if (!isAnnounced) return Effect.void
    isAnnounced = false
    return Effect.ignore(info.set(noRunner))
  })
  yield* Effect.addFinalizer(() => clearMetadata)
  for (const kind of Struct.keys(remedies)) {
    yield* (yield* Status).addProblems(
      { kind, severity: "Error" },
      () =>
        conflict?.kind === kind
          ? [{ nodes: [self], message: `${conflict.message}.`, remedy: `${remedies[kind]}.` }]
          : []
    )
  }

  const labelsInMetadata = Effect.map(membership.members, (members) =>
    members.flatMap((member) => {
      const count = member.status === "Alive" ? infoOf(info, member).shards : undefined
      return count === undefined ? [] : [{ label: `${labelPrefix}${count}`, runner: member.id }]
    }))

  const membersWithOtherLocks = Effect.map(
    membership.members,
    (members) => members.filter((member) => member.id !== self && locksOf(infoOf(info, member)) === otherLocks)
  )

  const findConflict = Effect.fnUntraced(
    function*(labels: ReadonlyArray<RunnerLabel>): Effect.fn.Return<Conflict | undefined> {
      const [other] = yield* membersWithOtherLocks
      if (other !== undefined) {
        const message = `this runner takes no shards, because its shard locks are ${lockDescriptions[locks]}, `
          + `and those of ${other.id} are ${lockDescriptions[otherLocks]}`
        return { kind: "WrongStorage", message }
      }
      const inMetadata = yield* labelsInMetadata
      const found = [...labels, ...inMetadata].find(({ label }) => countOf(label) !== shards)
      if (found === undefined) return undefined
      const { label, runner } = found
      const message = `this runner takes no shards, because its shardsPerGroup is ${shards}, `
        + `and ${runner} has ${countOf(label)}`
      return { kind: "WrongShardCount", message }
    }
  )

  return {
    label: `${labelPrefix}${shards}`,
    isConflicting: (name: string) => isLabel(name) && countOf(name) !== shards,
    hasConflict: () => conflict !== undefined,
    /** Whether a member with the other kind of locks became a runner before this one. In a tie, the lower name stays. */
    mustResign: Effect.map(membersWithOtherLocks, (members) =>
      members.some((member) => {
        const otherSince = infoOf(info, member).since
        if (since === undefined || otherSince === undefined) return false
        return otherSince < since || (otherSince === since && member.id < self)
      })),
    /**
     * Makes the node report that it is not ready, until `announce` runs. A process that only calls entities never runs
     * this effect, so its readiness is not affected.
     */
    blockReadiness: Effect.gen(function*() {
      condition ??= yield* Scope.provide(readiness.add("runner", "this process is not yet a runner"), scope)
    }),
    /** Compares this runner with the given labels from the storage, and with the metadata of all members. */
    findConflict,
    /** Logs a conflict, makes the node report that it is not ready, and removes the announcement of this runner. */
    reportConflict: Effect.fnUntraced(function*(found: Conflict) {
      const isNew = conflict?.kind !== found.kind
      conflict = found
      condition?.setUnsafe(found.message)
      if (isNew) yield* Effect.logWarning(`${found.message}. ${remedies[found.kind]}`)
      yield* clearMetadata
    }),
    /** Publishes this runner in the gossip metadata, and lets the node become ready. */
    announce: Effect.fnUntraced(function*(runner: Runner) {
      isAnnounced = true
      since = yield* Clock.currentTimeMillis
      yield* info.set({ ...toInfo(runner), shards, hasLeases, since })
      conflict = undefined
      condition?.setUnsafe(undefined)
    }),
    /**
     * Announces that this process is no runner anymore. The number of shards and the kind of locks stay in the
     * metadata, because the entities of this process may still run.
     */
    announceStopping: Effect.suspend(() => isAnnounced ? info.set({ ...noRunner, shards, hasLeases }) : Effect.void)
  }
})
