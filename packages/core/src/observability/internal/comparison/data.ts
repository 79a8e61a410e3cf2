/**
 * Compares the status documents of the nodes, to find shards with no owner or several owners, and replicas that lag.
 * The nodes write their documents at slightly different times, so the checks ignore recent changes.
 */
import type * as Status from "../../../node/Status.ts"
import { type Documents, error, groupBy, isLive, isSettled, list, namesOf, settlingTime, subject } from "./nodes.ts"

/** A replica counts as lagging once it has differed from its peers for this many milliseconds. */
const maxLag = 30_000

const hasRecent = ({ events, writtenAt }: Status.Document, kinds: ReadonlyArray<string>): boolean =>
  events.some(({ at, kind }) => writtenAt - at < settlingTime && kinds.includes(kind))

/**
 * Returns whether all live members have sent a document, and neither members nor shards have changed recently. If this
 * is not the case, a shard without an owner may only be moving to another node.
 */
const isQuiet = (documents: Documents): boolean => {
  const names = new Set(namesOf(documents))
  return documents.every((document) =>
    isSettled(document) && !hasRecent(document, ["ShardsMoved", "Joined", "Suspected", "Died", "Left"]) &&
    document.members.every((member) => !isLive(member) || names.has(member.name))
  )
}

export const compareShards = (documents: Documents): Array<Status.Problem> => {
  const rows = documents.flatMap((document) => document.shards.map((shards) => ({ document, ...shards })))
  const mayLackOwners = rows.length > 0 && isQuiet(documents)
  return groupBy(rows, ({ group }) => group).flatMap((rows) => {
    const { group, total } = rows[0]!
    // Skip the nodes whose shards have just moved. A shard that moves between the writing of two documents appears in
    // both, although it has only one owner.
    const claims = rows.filter(({ document }) => !hasRecent(document, ["ShardsMoved"]))
      .flatMap(({ document: { name }, hosted }) => [...new Set(hosted)].map((id) => ({ id, name })))
    const owners = groupBy(claims, ({ id }) => String(id))
    const shared = owners.filter((claims) => claims.length > 1)
    const problems: Array<Status.Problem> = []
    if (shared.length > 0) {
      const example = `${list(shared[0]!.map(({ name }) => name))} host ${group}:${shared[0]![0]!.id}`
      problems.push(error(
        "ShardsWithTwoOwners",
        [...new Set(shared.flat().map(({ name }) => name))],
        `${shared.length} of ${total} shards have several owners, so their entities run twice. For example, ${example}.`,
        "Give all runners the same lease store or database, and restart the runners that had another one."
      ))
    }
    if (mayLackOwners && owners.length < total) {
      problems.push(error(
        "ShardsWithoutOwner",
        rows.map(({ document }) => document.name),
        `${
          total - owners.length
        } of ${total} shards of the group ${group} have no owner, so calls to their entities wait.`,
        "Check that a runner hosts this group, and that it reaches its lease store or database."
      ))
    }
    return problems
  })
}

export const compareReplicas = (documents: Documents): Array<Status.Problem> => {
  const replicas = documents.flatMap(({ collections, name: node }) =>
    collections.filter(({ digest, isSynced }) => isSynced && digest !== undefined).map((one) => ({ node, ...one }))
  )
  return groupBy(replicas, ({ name }) => name).flatMap((replicas): Array<Status.Problem> => {
    const lagging = replicas.filter(({ lag = 0 }) => lag >= maxLag)
    if (lagging.length === 0 || replicas.every(({ digest }) => digest === replicas[0]!.digest)) return []
    const { lag = 0, name } = lagging[0]!
    const nodes = lagging.map(({ node }) => node)
    return [{
      kind: "ReplicaLags",
      severity: "Warning",
      nodes,
      about: name,
      message: `${subject(nodes, "has", "have")} not caught up with ${name} for ${Math.round(lag / 1000)} s.`,
      remedy: "Check that TCP connections between the nodes work, and look for refused writes in the log."
    }]
  })
}
