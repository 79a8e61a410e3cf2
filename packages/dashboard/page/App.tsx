/** Connects the components to the state of the page. */
import { useAtom, useAtomMount, useAtomValue } from "@effect/atom-react"
import * as Option from "effect/Option"
import * as AsyncResult from "effect/reactivity/AsyncResult"
import { useMemo } from "react"
import * as Atoms from "./atoms.ts"
import { Logo, Name, State } from "./components/basics.tsx"
import { Cluster } from "./components/Cluster.tsx"
import { TokenForm } from "./components/TokenForm.tsx"
import * as Format from "./format.ts"

/** The data is stale if an answer is this many milliseconds late. */
const gracePeriod = 5000

export const App = () => {
  useAtomMount(Atoms.polling)
  const feed = useAtomValue(Atoms.feed)
  const age = useAtomValue(Atoms.now) - feed.receivedAt
  const [token, setToken] = useAtom(Atoms.token)
  const [isPaused, setPaused] = useAtom(Atoms.isPaused)
  const [measured, measure] = useAtom(Atoms.measure)
  const { canMeasure, error, history } = feed

  const measuring = useMemo(() => ({
    start: () => measure(),
    isRunning: measured.waiting,
    failure: measured.waiting ? undefined : Option.getOrUndefined(AsyncResult.error(measured))?.message
  }), [measure, measured])

  const needsToken = error?.reason === "Unauthorized"
  const isStale = history !== undefined && (error !== undefined || age > Atoms.intervalOf(feed) + gracePeriod)
  const cluster = history?.reports.values().next().value?.document.cluster
  const problems = history?.overview.problems.length ?? 0

  return (
    <>
      <title>
        {(isStale ? "(stale) " : problems > 0 ? `(${problems}) ` : "") + (cluster ? `${cluster} · ` : "") +
          "effect-gossip"}
      </title>
      <header className="top">
        <div className="bar">
          <Logo />
          <h1>
            <span className={cluster ? "product" : undefined}>effect-gossip</span>
            {cluster && <Name>{cluster}</Name>}
          </h1>
          {history !== undefined && !needsToken && (
            <div className="actions">
              <span role="status">
                {isPaused
                  ? <State tone="off">Paused</State>
                  : isStale
                  ? <State tone="warning">Stale</State>
                  : (
                    <span className="live">
                      <State tone="info">Live</State>
                    </span>
                  )}
              </span>
              <time className="muted">{Format.timeOfDay(history.at)}</time>
              <button type="button" onClick={() => setPaused(!isPaused)}>{isPaused ? "Resume" : "Pause"}</button>
            </div>
          )}
        </div>
        {isStale && !needsToken && (
          <p className="banner">
            <State tone="warning">
              <b>This data is {Format.age(Math.max(1000, age))} old.</b>{" "}
              {isPaused ? "The updates are paused." : error?.message ?? "The next answer is late."}
            </State>
          </p>
        )}
      </header>
      <main className={isStale && !isPaused && !needsToken ? "stale" : undefined}>
        {needsToken
          ? (
            <TokenForm
              wasRefused={token.value !== "" && token.value === feed.usedToken}
              onSubmit={(value) => setToken({ value })}
            />
          )
          : history !== undefined
          ? <Cluster history={history} measuring={canMeasure ? measuring : undefined} />
          : (
            <div className="card notice" role="status">
              <h2>{error === undefined ? "Asking the nodes…" : "No data yet"}</h2>
              <p>{error?.message ?? "Each node sends its status. A silent node can delay this by a few seconds."}</p>
              {error !== undefined && <p>The page tries again every second.</p>}
            </div>
          )}
      </main>
    </>
  )
}
