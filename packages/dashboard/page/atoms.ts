/** The state of the page, and the loop that updates it. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Atom from "effect/reactivity/Atom"
import { fetchOverview, type RequestError, requestMeasurement } from "./api.ts"
import * as History from "./model/history.ts"

export interface Feed {
  readonly history?: History.History
  readonly canMeasure: boolean
  /** The time of the last answer, by the browser's clock. */
  readonly receivedAt: number
  /** The error of the last request, and the token that this request has carried. */
  readonly error?: RequestError
  readonly usedToken?: string
}

export const feed = Atom.keepAlive(Atom.make<Feed>({ canMeasure: false, receivedAt: 0 }))

/** The object is new for each attempt, so that a user can try the same token again. */
export const token = Atom.keepAlive(Atom.make({ value: "" }))

export const isPaused = Atom.keepAlive(Atom.make(false))

const isVisible = Atom.make((get) => {
  const update = () => get.setSelf(!document.hidden)
  document.addEventListener("visibilitychange", update)
  get.addFinalizer(() => document.removeEventListener("visibilitychange", update))
  return !document.hidden
})

/** The browser's time. It changes once per second, and when the tab wakes, because a hidden tab delays its timers. */
const now = Atom.withRefresh(
  Atom.make((get) => {
    get(isVisible)
    return Date.now()
  }),
  "1 second"
)

/** The data is stale if an answer is this many milliseconds late. */
const gracePeriod = 5000

const isStale = ({ error, history, receivedAt }: Feed, now: number): boolean =>
  history !== undefined && (error !== undefined || now - receivedAt > History.intervalOf(history) + gracePeriod)

/** The age of the data in milliseconds if it is stale, and `undefined` while it is current. */
export const staleAge = Atom.make((get): number | undefined => {
  const [current, time] = [get(feed), get(now)]
  return isStale(current, time) ? Math.max(1000, time - current.receivedAt) : undefined
})

/** Requests a measurement. A failure has the time of the request, by the observer's clock. */
export const measure = Atom.fn((_: void, get) => {
  const at = (get(feed).history?.at ?? 0) + (get(staleAge) ?? 0)
  return Effect.mapError(requestMeasurement(get(token).value), ({ message }) => ({ at, message }))
})

const poll = Effect.fnUntraced(function*(token: string) {
  // Whether the previous request has succeeded. A pause or a hidden tab ends this loop, and so
  // interrupts the history too.
  let isContinuous = false
  while (true) {
    const result = yield* Effect.result(fetchOverview(token))
    const receivedAt = yield* Clock.currentTimeMillis
    const before = yield* Atom.get(feed)
    if (result._tag === "Success") {
      const { canMeasure, overview } = result.success
      const { history: last = History.empty } = before
      const watched = isContinuous ? last : History.interrupt(last)
      const history = History.add(watched, overview, last.at + receivedAt - before.receivedAt)
      yield* Atom.set(feed, { history, canMeasure, receivedAt })
      // the failure of a measurement ends with the outage that has caused it
      if (before.error !== undefined) yield* Atom.set(measure, Atom.Reset)
    } else {
      yield* Atom.set(feed, { ...before, error: result.failure, usedToken: token })
      if (result.failure.reason === "Unauthorized") return
    }
    isContinuous = result._tag === "Success"
    const { history = History.empty } = yield* Atom.get(feed)
    yield* Effect.sleep(History.intervalOf(history))
  }
})

/** Each request costs the cluster some traffic, so a hidden or paused page sends none. */
export const polling = Atom.make((get) => get(isPaused) || !get(isVisible) ? Effect.void : poll(get(token).value))
