/** Connects the components to the run and to the URL. */
import { useCallback, useDeferredValue, useEffect, useMemo, useRef, useState } from "react"
import { Choice, Logo } from "../../../packages/dashboard/page/components/basics.tsx"
import { Assumptions, Curve } from "./components/Curve.tsx"
import { Detection } from "./components/Detection.tsx"
import { NodeStatus } from "./components/NodeStatus.tsx"
import { SettingsForm } from "./components/SettingsForm.tsx"
import { Stage } from "./components/Stage.tsx"
import { type Played, Player } from "./player.ts"
import * as Scenario from "./run/scenario.ts"

const speeds = [["½×", 0.5], ["1×", 1], ["4×", 4]] as const

const views = [["Spread a message", "spread"], ["Detect a crash", "crash"]] as const

/** The site shows the playground in a frame. The site has a header, so the playground then leaves out its own. */
const isEmbedded = window.parent !== window

const usePlayer = (scenario: Scenario.Scenario, speed: number) => {
  const player = useRef<Player>(null)
  const [latest, setLatest] = useState<{ readonly scenario: Scenario.Scenario; readonly played: Played }>()
  useEffect(() => {
    const started = player.current = new Player(scenario, (played) => setLatest({ scenario, played }))
    return () => started.close()
  }, [scenario])
  useEffect(() => {
    player.current!.speed = speed
  }, [scenario, speed])
  const played: Played = latest?.scenario === scenario ? latest.played : {}
  return { ...played, player }
}

const CopyLink = () => {
  const [isCopied, setCopied] = useState(false)
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(location.href)
      setCopied(true)
      setTimeout(() => setCopied(false), 1500)
    } catch {
      // browsers refuse the clipboard on a page without HTTPS
      prompt("Copy this link:", location.href)
    }
  }
  return <button type="button" aria-live="polite" onClick={copy}>{isCopied ? "Copied" : "Copy link"}</button>
}

export const App = () => {
  // a new object starts a new run
  const [scenario, start] = useState(() => location.hash === "" ? Scenario.opening : Scenario.parse(location.hash))
  const [speed, setSpeed] = useState(1)
  const [isPaused, setPaused] = useState(false)
  const { frame, player, problem, status } = usePlayer(scenario, isPaused ? 0 : speed)
  // the large tables must not delay the picture or a click
  const deferredStatus = useDeferredValue(status)
  const { settings } = scenario
  const steps = frame?.steps ?? scenario.steps

  const fragment = useMemo(() => Scenario.format({ settings, steps }), [settings, steps])
  useEffect(() => history.replaceState(null, "", fragment), [scenario, fragment])
  useEffect(() => {
    const follow = () => start(Scenario.parse(location.hash))
    addEventListener("hashchange", follow)
    return () => removeEventListener("hashchange", follow)
  }, [])

  const reset = (settings: Scenario.Settings) => start({ settings, steps: [] })
  const adjust = useCallback((next: Scenario.Settings) => {
    start(Scenario.withSettings(Scenario.parse(location.hash), next))
    setPaused(false)
  }, [])
  const act = useCallback((action: Scenario.Action) => player.current!.act(action), [player])
  const nextRound = () => {
    setPaused(true)
    player.current!.nextRound()
  }

  const actions = (
    <div className="actions">
      <button type="button" disabled={steps.length === 0} onClick={() => start({ settings, steps })}>Replay</button>
      <button type="button" onClick={() => reset(settings)}>Reset</button>
      <CopyLink />
    </div>
  )

  return (
    <>
      {!isEmbedded && (
        <header className="top">
          <div className="bar">
            <Logo />
            <h1>
              <span className="product">effect-gossip</span>Playground
            </h1>
            {actions}
          </div>
        </header>
      )}
      <main>
        <div className="intro">
          <Choice
            label="Experiment"
            options={views}
            value={settings.view}
            onChange={(view) => view !== settings.view && reset({ ...settings, view })}
          />
          <p className="lead">
            Each dot is a real node of effect-gossip, on a simulated network in your browser. {settings.view === "crash"
              ? "Crash one, and watch the others find out."
              : "Publish a message, and watch it spread."}
          </p>
          {isEmbedded && actions}
        </div>
        <div className={isEmbedded ? "experiment embedded" : "experiment"}>
          <SettingsForm settings={settings} onChange={adjust} />
          <Stage settings={settings} frame={frame} problem={problem} onAction={act}>
            <time className="muted">{((frame?.now ?? 0) / 1000).toFixed(1)} s</time>
            <Choice label="Speed" options={speeds} value={speed} onChange={setSpeed} />
            <button type="button" className="pause" onClick={() => setPaused(!isPaused)}>
              {isPaused ? "Resume" : "Pause"}
            </button>
            <button type="button" onClick={nextRound}>Next round</button>
          </Stage>
          {settings.view === "crash"
            ? <Detection settings={settings} crash={frame?.crash} />
            : <Curve settings={settings} frame={frame} onAction={act} />}
        </div>
        {settings.view === "spread" && settings.method !== "default" && <Assumptions />}
        {deferredStatus && <NodeStatus status={deferredStatus} />}
      </main>
    </>
  )
}
