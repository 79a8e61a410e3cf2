/** Chooses the nodes from which a backup reads, and finds the members whose data it may lack. */
import type * as Overview from "@effect-gossip/core/Overview"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { type Failure, problem } from "../failure.ts"
import { listNames } from "../layout.ts"
import type { MemberStatus } from "../memberStatus.ts"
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

/** Returns the reasons that the first starting node of this machine gives, because it may never get ready by itself. */
const describeUnready = ({ localNodes }: LocalNodes.Cluster): ReadonlyArray<string> => {
  const starting = localNodes.find(({ document }) => !document.isStopping)
  return starting?.document.notReady.map(({ reason }) => `${starting.name} is not ready: ${reason}.`) ?? []
}

/** Each type of durable entities has a section in the status, such as `@effect-gossip/cluster/entities/Cart`. */
const entityPrefix = "@effect-gossip/cluster/entities/"

/** Returns the types of the cluster's durable entities, which are in a database and not in a backup. */
export const findEntityTypes = ({ reports }: Overview.Document): ReadonlyArray<string> => {
  const sections = new Set(reports.flatMap(({ document }) => Object.keys(document.sections)))
  return [...sections].filter((name) => name.startsWith(entityPrefix)).map((name) => name.slice(entityPrefix.length))
}

/** Returns the cluster without the nodes that start or stop. Fails unless it can list all maps of the others. */
export const findServingCluster = Effect.fnUntraced(
  function*(flags: LocalNodes.Flags): Effect.fn.Return<LocalNodes.Cluster, Failure> {
    const cluster = yield* findAnsweringCluster(flags)
    const localNodes = cluster.localNodes.filter(({ document }) => isServing(document))
    if (localNodes.length === 0) {
      const names = listNames(cluster.localNodes.map(({ name }) => name))
      const error = `A backup would lack the maps that are not open during the start or the stop of ${names}.`
      return yield* problem(
        [error, ...describeUnready(cluster)].join(" "),
        "Repeat the backup when a node of this machine is ready."
      )
    }
    const members = cluster.members.filter(({ document }) => isServing(document))
    const incomplete = LocalNodes.findIncomplete(members)
    if (incomplete !== undefined) return yield* incomplete
    return { ...cluster, localNodes, members }
  }
)

/** Returns the nodes of this machine that have begun to serve since `cluster` was found, as in a deploy. */
export const findSuccessors = (
  cluster: LocalNodes.Cluster,
  flags: LocalNodes.Flags
): Effect.Effect<ReadonlyArray<LocalNodes.LocalNode>> => {
  const isSuccessor = ({ document, name }: LocalNodes.LocalNode): boolean =>
    isServing(document)
    && cluster.localNodes.every((former) => former.name !== name && former.document.cluster === document.cluster)
  return LocalNodes.findCluster(flags).pipe(
    Effect.map(({ localNodes }) => localNodes.filter(isSuccessor)),
    Effect.orElseSucceed(() => [])
  )
}

/**
 * Lets a node fetch a map from each of the members whose copy may differ, and returns those for which that has failed. After a
 * partition or a stall, a node is live again before it has the writes that became stable without it, and does not know that.
 */
export const catchUp = (
  node: LocalNodes.LocalNode,
  name: string,
  members: ReadonlyArray<LocalNodes.Member>
): Effect.Effect<ReadonlyArray<string>> => {
  const mayDiffer = (member: LocalNodes.Member): boolean => {
    const copy = member.copies.get(name)
    if (member.name === node.name || copy === undefined || copy.isSynced === false) return false
    return copy.digest === undefined || copy.digest !== node.copies.get(name)?.digest
  }
  const differing = members.filter(mayDiffer).map((member) => member.name)
  return Effect.filter(differing, (member) => Effect.isFailure(LocalNodes.ask(node, { _tag: "CatchUp", name, member })))
}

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
