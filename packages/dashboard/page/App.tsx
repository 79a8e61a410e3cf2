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
import { clusterOf, type History } from "./model/history.ts"

type PageState =
  | { readonly _tag: "NeedsToken" }
  | { readonly _tag: "Loading" }
  | { readonly _tag: "Live" | "Stale" | "Paused"; readonly history: History }

const stateOf = ({ error, history }: Atoms.Feed, facts: { isPaused: boolean; isOutdated: boolean }): PageState => {
  if (error?.reason === "Unauthorized") return { _tag: "NeedsToken" }
  if (history === undefined) return { _tag: "Loading" }
  if (facts.isPaused) return { _tag: "Paused", history }
  return { _tag: facts.isOutdated ? "Stale" : "Live", history }
}

const badges = {
  Live: (
    <span className="live">
      <State tone="info">Live</State>
    </span>
  ),
  Stale: <State tone="warning">Stale</State>,
  Paused: <State tone="off">Paused</State>
}

const titleOf = (cluster: string | undefined, problems: number, isOutdated: boolean): string => {
  const name = cluster ? `${cluster} · effect-gossip` : "effect-gossip"
  if (isOutdated) return `(stale) ${name}`
  return problems > 0 ? `(${problems}) ${name}` : name
}

const Content = ({ feed, staleAge, state }: {
  readonly feed: Atoms.Feed
  readonly state: PageState
  readonly staleAge: number | undefined
}) => {
  const { canMeasure, error } = feed
  const [token, setToken] = useAtom(Atoms.token)
  const [measured, measure] = useAtom(Atoms.measure)
  const measuring = useMemo(() => ({
    start: () => measure(),
    isRunning: measured.waiting,
    failure: measured.waiting ? undefined : Option.getOrUndefined(AsyncResult.error(measured))
  }), [measure, measured])

  switch (state._tag) {
    case "NeedsToken":
      return (
        <TokenForm
          wasRefused={token.value !== "" && token.value === feed.usedToken}
          onSubmit={(value) => setToken({ value })}
        />
      )
    case "Loading":
      return (
        <div className="card notice" role="status">
          <h2>{error === undefined ? "Asking the nodes…" : "No data yet"}</h2>
          <p>{error?.message ?? "Each node sends its status. An unresponsive node can delay this by a few seconds."}</p>
          {error !== undefined && <p>The page tries again every second.</p>}
        </div>
      )
    case "Live":
    case "Stale":
    case "Paused":
      return (
        <Cluster
          key={clusterOf(state.history)}
          history={state.history}
          staleAge={staleAge}
          measuring={canMeasure ? measuring : undefined}
        />
      )
  }
}

export const App = () => {
  useAtomMount(Atoms.polling)
  const feed = useAtomValue(Atoms.feed)
  const staleAge = useAtomValue(Atoms.staleAge)
  const [isPaused, setPaused] = useAtom(Atoms.isPaused)
  const { error, history } = feed

  const isOutdated = staleAge !== undefined
  const state = stateOf(feed, { isPaused, isOutdated })
  const showsData = "history" in state
  const cluster = history && clusterOf(history)
  const problems = history?.overview.problems.length ?? 0

  return (
    <>
      <title>{titleOf(cluster, problems, isOutdated)}</title>
      <header className="top">
        <div className="bar">
          <Logo />
          <h1>
            <span className={cluster ? "product" : undefined}>effect-gossip</span>
            {cluster && <Name>{cluster}</Name>}
          </h1>
          {showsData && (
            <div className="actions">
              <span role="status">{badges[state._tag]}</span>
              <time className="muted">{Format.timeOfDay(state.history.at)}</time>
              <button type="button" onClick={() => setPaused(!isPaused)}>{isPaused ? "Resume" : "Pause"}</button>
            </div>
          )}
        </div>
        {showsData && isOutdated && (
          <p className="banner">
            <State tone="warning">
              <b>This data is {Format.age(staleAge)} old.</b>{" "}
              {isPaused ? "The updates are paused." : error?.message ?? "The next answer is late."}
            </State>
          </p>
        )}
      </header>
      <main className={showsData && isOutdated ? "stale" : undefined}>
        <Content feed={feed} state={state} staleAge={staleAge} />
      </main>
    </>
  )
}
