/**
 * Provides the service `Overview`. It fetches the status document of each live member, and compares the documents. A
 * member that sends no valid document in time is listed as `unresponsive`.
 */
import * as Cache from "effect/Cache"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { ownServices } from "../../internal/application/ownServices.ts"
import { LocalNode } from "../../node/LocalNode.ts"
import type { Peer } from "../../node/Protocol.ts"
import * as Status from "../../node/Status.ts"
import * as Overview from "../Overview.ts"
import * as StatusExchange from "./statusExchange.ts"

const concurrency = 128

/** Maximum size of all documents of one overview, in bytes. */
const maxTotalSize = 64 * 1024 * 1024

const inTime = Effect.timeoutOrElse({
  duration: "2 seconds",
  orElse: () => Effect.fail("it has not answered within 2 s")
})

const collect = Effect.fn("Overview.get")(
  function*(node: LocalNode["Service"], own: Effect.Effect<Status.Document>) {
    const reports: Array<Overview.Report> = []
    const unresponsive: Array<Overview.Unresponsive> = []
    const answers: Array<{ name: string; bytes: Uint8Array; askedAt: number; receivedAt: number }> = []
    let room = maxTotalSize

    const orUnresponsive = (name: string) =>
      Effect.catch((reason: string) => Effect.sync(() => unresponsive.push({ name, reason })))

    const ask = Effect.fnUntraced(function*(peer: Peer) {
      const askedAt = yield* Clock.currentTimeMillis
      const bytes = room < 0 ? undefined : yield* inTime(StatusExchange.request(node, peer))
      if (bytes !== undefined) room -= bytes.length
      if (bytes === undefined || room < 0) {
        return yield* Effect.fail("the overview has reached its limit of 64 MiB")
      }
      answers.push({ name: peer.id, bytes, askedAt, receivedAt: yield* Clock.currentTimeMillis })
    })

    const peers = Array.from({ length: node.members.size }, (_, index) => node.members.at(index))
    const document = yield* own
    reports.push({ document, askedAt: document.writtenAt, receivedAt: document.writtenAt })
    yield* Effect.forEach(peers, (peer) => ask(peer).pipe(orUnresponsive(peer.id)), { concurrency, discard: true })
    // Decode the documents only after all answers have arrived, and yield before each one. Decoding would otherwise
    // delay the remaining answers, and the failure detector's probes on this node.
    for (const { bytes, name, ...times } of answers) {
      yield* Effect.yieldNow
      yield* StatusExchange.read(name, bytes).pipe(
        Effect.map((document) => reports.push({ document, ...times })),
        orUnresponsive(name)
      )
    }
    return Overview.compare(reports, unresponsive)
  }
)

export const layer = Layer.effect(
  Overview.Overview,
  Effect.gen(function*() {
    const node = yield* LocalNode
    const status = yield* Status.Status
    yield* StatusExchange.serve(node, status.get)
    const asNode = yield* ownServices()
    // This cache keeps no result. It only lets overlapping calls share one run.
    const running = yield* Cache.make({ capacity: 1, timeToLive: 0, lookup: () => asNode(collect(node, status.get)) })
    return { get: Cache.get(running, "overview") }
  })
)
