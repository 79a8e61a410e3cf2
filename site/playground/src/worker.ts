/** Runs the simulator outside the page's thread. A worker serves one run, and the page ends it. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Scheduler from "effect/Scheduler"
import { eventsOf } from "../../../packages/dashboard/page/model/events.ts"
import * as History from "../../../packages/dashboard/page/model/history.ts"
import type { Answer, ClusterStatus, Request } from "./run/messages.ts"
import * as Session from "./run/session.ts"

const maxEvents = 500

const answer = (message: Answer) => Effect.sync(() => postMessage(message))

const serve = Effect.gen(function*() {
  const requests = yield* Queue.unbounded<Request>()
  addEventListener("message", ({ data }) => Queue.offerUnsafe(requests, data))
  const first = yield* Queue.take(requests)
  if (first._tag !== "Start") return
  const session = yield* Session.make(first.scenario)
  const { at: startedAt } = yield* session.overview
  let history = History.empty

  const status = Effect.map(session.overview, ({ at, overview }): ClusterStatus => {
    const events = eventsOf(History.add(History.empty, overview, at)).filter((event) => event.at > startedAt)
    // the events of 100 documents would take most of the time that the page needs to receive the status
    const reports = overview.reports.map((report) => ({ ...report, document: { ...report.document, events: [] } }))
    history = History.add(history, { ...overview, reports }, at)
    return { history, events: events.slice(0, maxEvents) }
  })

  yield* answer({ _tag: "Frame", frame: session.frame(), status: yield* status })
  while (true) {
    const request = yield* Queue.take(requests)
    if (request._tag !== "Advance") continue
    yield* Effect.forEach(request.actions, session.act)
    yield* session.advance(request.ticks)
    yield* answer({ _tag: "Frame", frame: session.frame(), status: request.withStatus ? yield* status : undefined })
  }
})

serve.pipe(
  Effect.catchCause((cause) => answer({ _tag: "Failed", problem: Cause.pretty(cause) })),
  Effect.scoped,
  // this scheduler uses microtasks, whereas the default one waits several milliseconds for each timer of the browser
  Effect.provideService(Scheduler.Scheduler, new Scheduler.MixedScheduler("sync")),
  Effect.runFork
)
