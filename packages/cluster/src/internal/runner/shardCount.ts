/**
 * Prevents runners with different values of `shardsPerGroup` from hosting shards at the same time. An entity would
 * otherwise belong to two shards with two locks, and could run twice.
 *
 * A runner writes a **mark** with its number, such as `shard-count:300`, to the storage of the locks. It then reads the
 * marks of the others. So of two **rivals** (runners with different numbers), at least one sees the other.
 *
 * The runner also announces the number in its gossip metadata. The metadata remains when the mark is gone: while the
 * entities of a stopping runner finish, and during an outage of the storage.
 */
import { KernelStatus } from "@effect-gossip/core/internal"
import { Membership } from "@effect-gossip/core/membership/Membership"
import { type Condition, Readiness } from "@effect-gossip/core/node/Readiness"
import type { Runner } from "effect/cluster/Runner"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import { noRunner, RunnerInfo, toInfo } from "./runnerInfo.ts"

export const markPrefix = "shard-count:"

export const isMark = (name: string): boolean => name.startsWith(markPrefix)

const remedy = "Give all runners the same shardsPerGroup. To change it, stop all runners with the former value"

export const make = Effect.gen(function*() {
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const readiness = yield* Readiness
  const scope = yield* Effect.scope
  const { shardsPerGroup: shards } = yield* ShardingConfig
  const { id: self } = yield* membership.self
  let condition: Condition | undefined
  let obstacle: string | undefined
  let isAnnounced = false

  const retract = Effect.suspend(() => {
    if (!isAnnounced) return Effect.void
    isAnnounced = false
    return Effect.ignore(info.set(noRunner))
  })
  yield* Effect.addFinalizer(() => retract)
  yield* (yield* KernelStatus).addProblems(
    { kind: "WrongShardCount", severity: "Error" },
    () => obstacle === undefined ? [] : [{ nodes: [self], message: `${obstacle}.`, remedy: `${remedy}.` }]
  )

  const announced = Effect.map(membership.members, (members) =>
    members.flatMap((member) => {
      const found = info.of(member)
      const count = member.status === "Alive" && found._tag === "Some" ? found.value.shards : undefined
      return count === undefined ? [] : [[`${markPrefix}${count}`, member.id] as const]
    }))
  const countOf = (mark: string) => Number.parseInt(mark.slice(markPrefix.length))

  return {
    mark: `${markPrefix}${shards}`,
    isRival: (name: string) => isMark(name) && countOf(name) !== shards,
    isBlocked: () => obstacle !== undefined,
    /**
     * Makes the node report that it is not ready, until `announce` runs. A process that only calls entities never runs
     * this effect.
     */
    start: Effect.gen(function*() {
      condition ??= yield* Scope.provide(readiness.add("runner", "this process is not yet a runner"), scope)
    }),
    /**
     * Returns whether this runner may host shards, because there is no rival. `marks` are the stored marks, each with
     * the name of its runner.
     */
    admits: Effect.fnUntraced(function*(marks: Iterable<readonly [mark: string, runner: string]>) {
      const rival = [...marks, ...yield* announced].find(([mark]) => countOf(mark) !== shards)
      if (rival === undefined) return true
      const isNew = obstacle === undefined
      obstacle = `this runner takes no shards, because it has ${shards} per group, and ${rival[1]} has ${
        countOf(rival[0])
      }`
      condition?.setUnsafe(obstacle)
      if (isNew) yield* Effect.logWarning(`${obstacle}. ${remedy}`)
      yield* retract
      return false
    }),
    announce: Effect.fnUntraced(function*(runner: Runner) {
      isAnnounced = true
      yield* info.set({ ...toInfo(runner), shards })
      obstacle = undefined
      condition?.setUnsafe(undefined)
    }),
    /** Announces that this process is no runner anymore. Its entities may still run. */
    withdraw: Effect.suspend(() => isAnnounced ? info.set({ ...noRunner, shards }) : Effect.void)
  }
})
