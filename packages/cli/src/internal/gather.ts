/**
 * Fetches the status documents of the nodes over HTTP, without joining their cluster.
 *
 * The command first asks its "targets": the nodes on this machine, or those that `--url` names. If they list further
 * members, a target acts as a "relay", and fetches the documents of those members. A node that was asked but has not
 * answered is called "silent".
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

export interface Answer extends Overview.Report {
  readonly target: Target
}

export const concurrency = 256

/** Maximum number of relays. One is usually enough, but during a partition the command needs a relay on each side. */
const maxRelays = 4

/** The time that a relay waits for the answers of its members, in milliseconds. */
const relayTimeout = 2000

/** Asks each target for its status document. Fails if no target answers. */
export const askAll = Effect.fnUntraced(function*({ targets, timeout }: Source) {
  const request = { path: "/status", answer: Status.Document, timeout }
  const ask = Effect.fnUntraced(function*(target: Target) {
    const askedAt = yield* Clock.currentTimeMillis
    const body = yield* fetchBody(target, request)
    return { target, body, askedAt, receivedAt: yield* Clock.currentTimeMillis }
  })
  const asked = yield* targets
  const received = yield* Effect.forEach(asked, (target) => Effect.result(ask(target)), { concurrency })
  // Decode only after all answers have arrived. Otherwise the decoding would add to the measured response times.
  const results = yield* Effect.forEach(received, (result) =>
    Effect.fromResult(result).pipe(
      Effect.flatMap(({ body, ...rest }) =>
        Effect.map(decodeBody(rest.target, request, body), (document): Answer => ({ ...rest, document }))
      ),
      Effect.result
    ))
  // Do not report an error for a local node that has stopped since it was listed.
  const running = results.some(Result.isFailure) ? new Set((yield* localNodes).map(({ socket }) => socket)) : undefined
  const isGone = (target: Target) => target._tag === "Local" && running?.has(target.socket) === false
  const errors: Array<RequestError> = results.flatMap((result, index) =>
    Result.isFailure(result) && !isGone(asked[index]!) ? [result.failure] : []
  )
  // Remove duplicates, because several URLs can lead to the same node.
  const answers = Arr.dedupeWith(
    results.filter(Result.isSuccess).map(({ success }) => success),
    ({ document: a }, { document: b }) => a.name === b.name && a.address === b.address && a.startedAt === b.startedAt
  )
  if (answers.length > 0) return { answers, errors }
  // Report a target that has an address, because its error, such as a wrong token, is the one that the user must repair.
  const attempted = results.filter((_, index) => asked[index]!._tag !== "Unresolved")
  return yield* toFailure(attempted.find(Result.isFailure)!.failure)
})

/**
 * Converts the times of a report from the relay's clock to the clock of this process. The exact offset between the
 * clocks is unknown: the relay wrote its own document at some time between this process's request and the arrival of
 * the answer. So `askedAt` becomes the earliest possible time, and `receivedAt` the latest.
 */
const throughRelay = (relay: Answer, report: Overview.Report): Overview.Report => ({
  document: report.document,
  askedAt: report.askedAt - relay.document.writtenAt + relay.askedAt,
  receivedAt: report.receivedAt - relay.document.writtenAt + relay.receivedAt
})

const hostOf = (address: string): string => /^(?:https?:\/\/)?(\[.*\]|[^:/]*)/.exec(address)![1]!

/**
 * Replaces the URL of a silent target with the name of its member, where that is unambiguous. For example,
 * `http://10.0.0.5:8080` becomes `node-3` if that is the only member at 10.0.0.5 that has not answered. Loopback URLs
 * stay as they are, because a loopback address does not identify a node.
 */
const withNames = (silent: ReadonlyArray<Overview.Silent>, reports: ReadonlyArray<Overview.Report>) => {
  const answering = new Set(reports.map(({ document }) => document.name))
  const missing = reports.flatMap(({ document }) =>
    document.members.filter(({ name, status }) => status !== "Left" && !answering.has(name))
  )
  const named = silent.map((entry) => {
    if (!/^https?:\/\/(?!127\.0\.0\.1\b|\[::1\])/.test(entry.name)) return entry
    const [name, ...others] = new Set(
      missing.filter(({ address }) => hostOf(address) === hostOf(entry.name)).map(({ name }) => name)
    )
    return name === undefined || others.length > 0 ? entry : { name, reason: `${entry.reason} (${entry.name})` }
  })
  return Arr.dedupeWith(named, (a, b) => a.name === b.name)
}

/**
 * Asks each target. Members that are not among the targets are asked through a node that knows them. A member that is
 * silent for one relay is not asked through another.
 */
export const gather = Effect.fnUntraced(function*(source: Source) {
  const { answers, errors } = yield* askAll(source)
  const reports: Array<Overview.Report> = answers.map(({ target: _, ...report }) => report)
  const silent: Array<Overview.Silent> = errors.map(({ problem, target }) => ({ name: target, reason: problem }))
  const covered = new Set([...reports.map(({ document }) => document.name), ...silent.map(({ name }) => name)])
  let relays = 0
  for (const relay of answers) {
    const missing = relay.document.members.filter(({ name, status }) => isLive(status) && !covered.has(name))
    if (missing.length === 0) continue
    relays++
    if (relays > maxRelays) continue
    const request = {
      path: "/overview",
      answer: Overview.Document,
      timeout: source.timeout + relayTimeout,
      maxSize: 96
    }
    const relayed = yield* Effect.catch(send(relay.target, request), ({ problem }) => {
      const reason = `${relay.document.name} should have asked it, but ${problem}`
      return Effect.succeed({ reports: [], silent: missing.map(({ name }) => ({ name, reason })) })
    })
    for (const report of relayed.reports) {
      if (covered.has(report.document.name)) continue
      covered.add(report.document.name)
      reports.push(throughRelay(relay, report))
    }
    for (const entry of relayed.silent) {
      if (covered.has(entry.name)) continue
      covered.add(entry.name)
      silent.push(entry)
    }
  }
  return { answers, overview: Overview.compare(reports, withNames(silent, reports)) }
})

export const overviewOf = (source: Source) => Effect.map(gather(source), ({ overview }) => overview)
