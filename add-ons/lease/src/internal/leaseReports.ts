/**
 * Reports the leases of a node in its log, its status document, its metrics, and the timeline of a simulation.
 *
 * A lease is **hidden** if its name starts with a prefix that was passed to `hide`. For example, a runner hides the
 * hundreds of leases of its shards, which would flood the reports. A hidden lease still counts in the metrics, and its
 * loss is still logged, but no other report shows it.
 */
import { ActionObserver, makeWarn } from "@effect-gossip/core/AddOn"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Effect from "effect/Effect"
import * as LeaseMetrics from "../metrics.ts"
import type { Change } from "./store/sessionLeases.ts"
import type { StoreClient } from "./store/storeClient.ts"

const pastVerbs = { Granted: "got", Lost: "lost", Released: "released" }
const presentVerbs = { Granted: "gets", Lost: "loses", Released: "releases" }

/** Names some leases in a log line. */
const describeLeases = (names: ReadonlyArray<string>): string =>
  names.length > 3 ? `${names.length} leases ${names.slice(0, 3).join(", ")} and so on` : `lease ${names.join(", ")}`

/** @param publishChange tells the subscribers of `Lease.changes` about a change, even if its leases are hidden */
export const make = Effect.fnUntraced(function*(publishChange: () => void) {
  const node = yield* LocalNode
  // These two functions take a subject and a text. They log at most one line per minute for each subject.
  const warn = yield* makeWarn({ node: node.id })
  const inform = yield* makeWarn({ node: node.id }, Effect.logInfo)
  const counts = { Granted: 0, Lost: 0, Released: 0 }
  const observer = yield* ActionObserver
  const hiddenPrefixes = new Set<string>()
  const isShown = (name: string) => ![...hiddenPrefixes].some((prefix) => name.startsWith(prefix))

  const logLoss = (names: ReadonlyArray<string>, cause: string): void => {
    const subject = cause
    const remedy = "Check the lease store, and look for stalls of this process"
    warn(subject, `this node lost the ${describeLeases(names)}: ${cause}. ${remedy}`)
  }

  const logGrant = (names: ReadonlyArray<string>): void => {
    const subject = describeLeases(names)
    inform(subject, `this node got the ${subject}`)
  }

  const onChange = (change: Change): void => {
    const { _tag, names } = change
    if (change._tag === "Lost") logLoss(names, change.cause)
    counts[_tag] += names.length
    publishChange()
    const shown = names.filter(isShown)
    if (shown.length === 0) return
    if (_tag === "Granted") logGrant(shown)
    observer?.report({
      kind: "Lock",
      describe: (preview) =>
        `${presentVerbs[_tag]} the ${shown.length === 1 ? `lease ${preview(shown[0])}` : `leases ${preview(shown)}`}`
    })
    const message = `${node.id} has ${pastVerbs[_tag]} the ${describeLeases(shown)}`
    node.status.recordUnsafe({ kind: `Lease${_tag}`, node: node.id, message })
  }

  /** Adds the leases of a client to the status document and to the metrics. */
  const expose = Effect.fnUntraced(function*(client: Pick<StoreClient, "held">) {
    const shownLeases = () =>
      client.held().filter(({ name }) => isShown(name)).map(({ name, token }) => ({ name, token }))
    yield* node.status.add(Effect.sync(() => ({ sections: { "@effect-gossip/lease/leases": shownLeases() } })))
    node.gauge(LeaseMetrics.leases, {}, () => client.held().length)
    for (const change of ["Granted", "Lost", "Released"] as const) {
      node.counter(LeaseMetrics.leaseChanges, { change }, () => counts[change])
    }
  })

  const hide = (prefix: string) => Effect.sync(() => {
    hiddenPrefixes.add(prefix)
  })

  return { onChange, expose, hide }
})
