/** Chooses the nodes from which a backup reads, and finds the members whose data it may lack. */
import type * as Overview from "@effect-gossip/core/Overview"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Failure } from "../failure.ts"
import { listNames } from "../layout.ts"
import type { MemberStatus } from "../memberStatus.ts"
import { problem } from "./lines.ts"
import * as LocalNodes from "./localNodes.ts"
import { areInContact, isServing } from "./trust.ts"

const hasAnswered = ({ reports }: Overview.Document, name: string): boolean =>
  reports.some(({ document }) => document.name === name)

const isListedAs = ({ reports }: Overview.Document, name: string, status: MemberStatus): boolean =>
  reports.some(({ document }) => document.members.some((member) => member.name === name && member.status === status))

/**
 * Returns the live members that have not answered. With `--node`, a suspected member does not count, because the last
 * survivor of a cluster with `ClusterBus` can never declare the others dead.
 */
const findSilent = ({ overview }: LocalNodes.Cluster, flags: LocalNodes.Flags): ReadonlyArray<string> => {
  const isGone = (name: string): boolean =>
    isListedAs(overview, name, "Dead") || (Option.isSome(flags.node) && isListedAs(overview, name, "Suspect"))
  return overview.unresponsive.map(({ name }) => name).filter((name) => !isGone(name))
}

/** Repeats the search if a member is silent, because in a deploy it may just have left, or be about to listen. */
const findAnsweringCluster = Effect.fnUntraced(function*(flags: LocalNodes.Flags) {
  const earlier: Array<string> = []
  while (true) {
    const cluster = yield* LocalNodes.findCluster(flags)
    const { overview } = cluster
    const failed = earlier.filter((name) => !hasAnswered(overview, name) && !isListedAs(overview, name, "Left"))
    if (failed.length > 0) {
      const error = `${listNames(failed)} did not answer, and may have a map that the backup would lack.`
      return yield* problem(error, "Check the cluster with \"effect-gossip doctor\", and repeat the backup.")
    }
    const silent = findSilent(cluster, flags).filter((name) => !earlier.includes(name))
    if (silent.length === 0) return cluster
    earlier.push(...silent)
  }
})

/** Returns the cluster without the nodes that start or stop. Fails unless it can list all maps of the others. */
export const findServingCluster = Effect.fnUntraced(
  function*(flags: LocalNodes.Flags): Effect.fn.Return<LocalNodes.Cluster, Failure> {
    const cluster = yield* findAnsweringCluster(flags)
    const localNodes = cluster.localNodes.filter(({ document }) => isServing(document))
    if (localNodes.length === 0) {
      const names = listNames(cluster.localNodes.map(({ name }) => name))
      const error = `A backup would lack the maps that are not open during the start or the stop of ${names}.`
      return yield* problem(error, "Wait until a node of this machine is ready, and repeat the backup.")
    }
    const members = cluster.members.filter(({ document }) => isServing(document))
    const incomplete = LocalNodes.findIncomplete(members)
    if (incomplete !== undefined) return yield* incomplete
    return { ...cluster, localNodes, members }
  }
)

/** Returns the members whose copy of a map differs, if the node that would send this map is still repairing its own. */
const findAhead = (cluster: LocalNodes.Cluster, name: string): Effect.Effect<ReadonlyArray<string>, Failure> =>
  Effect.map(LocalNodes.nodeWith(cluster, name), (node) => {
    const { digest, lag = 0 } = node.copies.get(name)!
    const differs = (copy: LocalNodes.Copy | undefined): boolean => copy?.isSynced === true && copy.digest !== digest
    return lag === 0 ? [] : cluster.members.filter(({ copies }) => differs(copies.get(name))).map(({ name }) => name)
  })

/**
 * After a partition or a stall, a node is live again before it has the writes that became stable without it. So this repeats
 * `find` until each map has been seen caught up once. After `timeout` milliseconds, it returns the members that are still ahead.
 */
export const awaitRepairs = Effect.fnUntraced(function*(
  find: Effect.Effect<LocalNodes.Cluster, Failure>,
  timeout: number
): Effect.fn.Return<{ readonly cluster: LocalNodes.Cluster; readonly ahead: ReadonlyArray<string> }, Failure> {
  const deadline = (yield* Clock.currentTimeMillis) + timeout
  const caughtUp = new Set<string>()
  while (true) {
    const cluster = yield* find
    const ahead: Array<string> = []
    for (const name of LocalNodes.allNames(cluster).filter((name) => !caughtUp.has(name))) {
      const members = yield* findAhead(cluster, name)
      if (members.length === 0) caughtUp.add(name)
      ahead.push(...members)
    }
    if (ahead.length === 0 || (yield* Clock.currentTimeMillis) >= deadline) return { cluster, ahead }
    yield* Effect.sleep("200 millis")
  }
})

/** Returns the members that `doctor` reports as dead, and those that it calls unresponsive after their death. */
export const findDead = ({ problems, unresponsive }: Overview.Document): ReadonlyArray<string> => [
  ...problems.filter(({ kind }) => kind === "MemberDied").flatMap(({ nodes }) => nodes),
  ...unresponsive.map(({ name }) => name)
]

/** Returns the members that have answered, but start, stop or have no contact with a node that the backup has read. */
export const findDetached = (
  { reports }: Overview.Document,
  sources: ReadonlyArray<LocalNodes.LocalNode>
): ReadonlyArray<string> =>
  reports
    .filter(({ document }) => !isServing(document) || sources.some((node) => !areInContact(node.document, document)))
    .map(({ document }) => document.name)
