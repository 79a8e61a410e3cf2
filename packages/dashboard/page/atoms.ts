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

/** The browser's time. It changes once per second. */
export const now = Atom.withRefresh(Atom.make(() => Date.now()), "1 second")

/** The milliseconds between two requests. The size of an overview grows with the square of the number of nodes. */
export const intervalOf = ({ history }: Feed): number => Math.max(1000, 25 * (history?.overview.reports.length ?? 0))

const poll = Effect.fnUntraced(function*(token: string) {
  while (true) {
    const result = yield* Effect.result(fetchOverview(token))
    const receivedAt = yield* Clock.currentTimeMillis
    if (result._tag === "Success") {
      const { canMeasure, overview } = result.success
      yield* Atom.update(feed, ({ history = History.empty, ...before }) => ({
        history: History.add(history, overview, history.at + receivedAt - before.receivedAt),
        canMeasure,
        receivedAt
      }))
    } else {
      yield* Atom.update(feed, (before) => ({ ...before, error: result.failure, usedToken: token }))
      if (result.failure.reason === "Unauthorized") return
    }
    yield* Effect.sleep(intervalOf(yield* Atom.get(feed)))
  }
})

/** Each request costs the cluster some traffic, so a hidden or paused page sends none. */
export const polling = Atom.make((get) => get(isPaused) || !get(isVisible) ? Effect.void : poll(get(token).value))

export const measure = Atom.fn((_: void, get) => requestMeasurement(get(token).value))
