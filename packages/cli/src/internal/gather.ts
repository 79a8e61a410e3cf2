/**
 * Fetches the status documents of the nodes over HTTP, without joining their cluster.
 *
 * The command first asks its targets (see `targets.ts`). If they list further members, a target acts as a "relay", and
 * fetches the documents of those members.
 */
import * as Overview from "@effect-gossip/core/Overview"
import * as Status from "@effect-gossip/core/Status"
import * as Arr from "effect/Array"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { isLive } from "./memberStatus.ts"
import { decodeBody, fetchBody, type RequestError, send, toFailure } from "./request.ts"
import { localNodes, type Source, type Target } from "./targets.ts"

/** The status document of a target, with the times of the request and the answer. */
export interface Answer extends Overview.Report {
  readonly target: Target
}

/** Maximum number of requests that run at the same time. */
export const concurrency = 256

/** Maximum number of relays. One is usually enough, but during a partition the command needs a relay on each side. */
const maxRelays = 4

/** The time that a relay waits for the answers of its members, in milliseconds. */
const relayTimeout = 2000

/** The size limit for the answer of a relay, which contains the documents of all its members. */
const maxRelayMebibytes = 96

interface FailedTarget {
  readonly target: Target
  readonly error: RequestError
}

const isFromSameNode = ({ document: a }: Answer, { document: b }: Answer): boolean =>
  a.name === b.name && a.address === b.address && a.startedAt === b.startedAt

/** Leaves out the local nodes that have stopped since they were listed, because their silence is no problem. */
const withoutStoppedNodes = Effect.fnUntraced(function*(failures: ReadonlyArray<FailedTarget>) {
  if (failures.length === 0) return failures
  const running = new Set((yield* localNodes).map(({ socket }) => socket))
  return failures.filter(({ target }) => target._tag !== "Local" || running.has(target.socket))
})

/** Asks each target for its status document. Fails if no target answers. */
export const askAll = Effect.fnUntraced(function*({ targets, timeout }: Source) {
  const request = { path: "/status", answer: Status.Document, timeout }
  const ask = Effect.fnUntraced(function*(target: Target) {
    const askedAt = yield* Clock.currentTimeMillis
    const body = yield* fetchBody(target, request)
    return { body, askedAt, receivedAt: yield* Clock.currentTimeMillis }
  })
  const received = yield* Effect.forEach(
    yield* targets,
    (target) => Effect.map(Effect.result(ask(target)), (response) => ({ target, response })),
    { concurrency }
  )
  // Decode only after all answers have arrived. Otherwise the decoding would add to the measured response times.
  const answers: Array<Answer> = []
  const failures: Array<FailedTarget> = []
  for (const { response, target } of received) {
    const result = yield* Effect.fromResult(response).pipe(
      Effect.flatMap(({ body, ...times }) =>
        Effect.map(decodeBody(target, request, body), (document): Answer => ({ target, ...times, document }))
      ),
      Effect.result
    )
    if (Result.isSuccess(result)) answers.push(result.success)
    else failures.push({ target, error: result.failure })
  }
  const unresponsiveTargets = yield* withoutStoppedNodes(failures)
  // If no target has answered, fail with the error of a target that was really asked. Its error, such as a wrong token,
  // is the one that the user must repair. A `Source` always has such a target.
  const attempted = failures.find(({ target }) => target._tag !== "Unresolved")
  if (answers.length === 0 && attempted !== undefined) return yield* toFailure(attempted.error)
  // Remove duplicates, because several URLs can lead to the same node.
  return { answers: Arr.dedupeWith(answers, isFromSameNode), unresponsiveTargets }
})

/**
 * Converts the times of a report from the relay's clock to the clock of this process. The exact offset between the
 * clocks is unknown: the relay wrote its own document at some time between this process's request and the arrival of
 * the answer. So `askedAt` becomes the earliest possible time, and `receivedAt` the latest.
 */
const withLocalTimes = (relay: Answer, report: Overview.Report): Overview.Report => ({
  document: report.document,
  askedAt: report.askedAt - relay.document.writtenAt + relay.askedAt,
  receivedAt: report.receivedAt - relay.document.writtenAt + relay.receivedAt
})

/** Returns the host of a member's address. For example, `[fd00::5]:7946` gives `fd00::5`. */
const hostOfMember = (address: string): string => address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "")

/** Returns the host by which a target can be matched with a member, if it has one. */
const hostOfTarget = (target: Target): string | undefined => {
  switch (target._tag) {
    case "Local":
      return undefined
    case "Unresolved":
      return new URL(target.name).hostname
    case "Remote":
      return target.address === "127.0.0.1" || target.address === "::1" ? undefined : target.address
  }
}

/**
 * Replaces the URL of an unresponsive target with the name of its member, where that is unambiguous. For example,
 * `http://10.0.0.5:8080` becomes `node-3` if that is the only member at 10.0.0.5 that has not answered. Loopback URLs
 * stay as they are, because a loopback address does not identify a node.
 */
const withNames = (unresponsive: ReadonlyArray<FailedTarget>, reports: ReadonlyArray<Overview.Report>) => {
  const answering = new Set(reports.map(({ document }) => document.name))
  const missing = reports.flatMap(({ document }) =>
    document.members.filter(({ name, status }) => status !== "Left" && !answering.has(name))
  )
  return unresponsive.map(({ error, target }): Overview.Unresponsive => {
    const host = hostOfTarget(target)
    const [name, ...others] = new Set(
      missing.filter(({ address }) => hostOfMember(address) === host).map(({ name }) => name)
    )
    if (name === undefined || others.length > 0) return { name: target.name, reason: error.problem }
    return { name, reason: `${error.problem} (${target.name})` }
  })
}

/**
 * Asks a relay for the documents of its members. If the relay fails, the members in `missing` count as unresponsive.
 */
const askThroughRelay = (
  relay: Answer,
  missing: ReadonlyArray<{ readonly name: string }>,
  { timeout }: Source
) => {
  const request = {
    path: "/overview",
    answer: Overview.Document,
    timeout: timeout + relayTimeout,
    maxMebibytes: maxRelayMebibytes
  }
  return Effect.catch(send(relay.target, request), ({ problem }) => {
    const reason = `${relay.document.name} should have asked it, but ${problem}`
    return Effect.succeed({ reports: [], unresponsive: missing.map(({ name }) => ({ name, reason })) })
  })
}

/**
 * Asks each target. Members that are not among the targets are asked through a node that knows them. A member that is
 * unresponsive for one relay is not asked through another.
 */
export const gather = Effect.fnUntraced(function*(source: Source) {
  const { answers, unresponsiveTargets } = yield* askAll(source)
  const reports: Array<Overview.Report> = answers.map(({ askedAt, document, receivedAt }) => ({
    askedAt,
    receivedAt,
    document
  }))
  const unresponsiveMembers: Array<Overview.Unresponsive> = []
  const askedNames = new Set([
    ...reports.map(({ document }) => document.name),
    ...unresponsiveTargets.map(({ target }) => target.name)
  ])
  let relayCount = 0
  for (const relay of answers) {
    const missing = relay.document.members.filter(({ name, status }) => isLive(status) && !askedNames.has(name))
    if (missing.length === 0) continue
    relayCount++
    if (relayCount > maxRelays) break
    const relayed = yield* askThroughRelay(relay, missing, source)
    for (const report of relayed.reports) {
      if (askedNames.has(report.document.name)) continue
      askedNames.add(report.document.name)
      reports.push(withLocalTimes(relay, report))
    }
    for (const entry of relayed.unresponsive) {
      if (askedNames.has(entry.name)) continue
      askedNames.add(entry.name)
      unresponsiveMembers.push(entry)
    }
  }
  const unresponsive = Arr.dedupeWith(
    [...withNames(unresponsiveTargets, reports), ...unresponsiveMembers],
    (a, b) => a.name === b.name
  )
  return { answers, overview: Overview.compare(reports, unresponsive) }
})

export const overviewOf = (source: Source) => Effect.map(gather(source), ({ overview }) => overview)
