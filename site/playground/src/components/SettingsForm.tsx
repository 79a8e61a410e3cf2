import { memo, type ReactNode, useEffect, useRef } from "react"
import { Choice } from "../../../../packages/dashboard/page/components/basics.tsx"
import { plural } from "../../../../packages/dashboard/page/format.ts"
import type { Settings } from "../run/scenario.ts"
import { detectors } from "./detectors.ts"

const methods = [
  ["Direct mail", "mail"],
  ["Rumor mongering", "rumor"],
  ["Anti-entropy", "anti-entropy"],
  ["Default", "default"]
] as const
const protocols = (["swim", "phi", "bus"] as const).map((name) => [detectors[name].title, name] as const)
const modes = [["Push", "push"], ["Pull", "pull"], ["Push-pull", "pushPull"]] as const

const contacts = {
  push: "each node with the message sends it to one random peer",
  pull: "each node asks one random peer for news",
  pushPull: "each node sends its news to one random peer, and asks that peer for news"
}

const explain = ({ detector, k, method, mode, view }: Settings): string => {
  if (view === "crash") return detectors[detector].summary
  switch (method) {
    case "default":
      return "DirectMailWithRepair: the publisher sends the message to up to 64 peers at once. Each node then announces "
        + "the id, and a missed node requests the message."
    case "mail":
      return "The publisher sends the message to each member, once. A lost copy stays lost."
    case "rumor":
      return `In each round, ${contacts[mode]}. A node stops spreading the message after ${plural(k, "round")}` +
        `${k > 1 ? " in a row" : ""} in which its peers already had it.`
    case "anti-entropy":
      return `In each round, ${contacts[mode]}. Nodes never stop, so the message also crosses a healed cut.`
  }
}

const Setting = ({ children, title }: { readonly title: string; readonly children: ReactNode }) => (
  <div className="setting">
    <span aria-hidden>{title}</span>
    {children}
  </div>
)

/** A URL can contain a value that the list does not offer, so the list always includes the current value. */
const Select = ({ onChange, title, unit = "", value, values }: {
  readonly title: string
  readonly unit?: string
  readonly values: ReadonlyArray<number>
  readonly value: number
  readonly onChange: (value: number) => void
}) => (
  <Setting title={title}>
    <select aria-label={title} value={value} onChange={({ target }) => onChange(Number(target.value))}>
      {[...new Set([...values, value])].sort((a, b) => a - b).map((each) => (
        <option key={each} value={each}>{each}{unit}</option>
      ))}
    </select>
  </Setting>
)

export const SettingsForm = memo(({ onChange, settings }: {
  readonly settings: Settings
  readonly onChange: (settings: Settings) => void
}) => {
  const { detector, k, loss, mode, nodes, seed, view } = settings
  const method = view === "spread" ? settings.method : undefined
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => void (input.current!.value = seed), [seed])
  const set = <Name extends keyof Settings>(name: Name) => (value: Settings[Name]) => {
    if (value !== settings[name]) onChange({ ...settings, [name]: value })
  }
  return (
    <section className="card settings" aria-label="Settings">
      <div className="method">
        <h2>{method === undefined ? "Protocol" : "Method"}</h2>
        {method === undefined
          ? <Choice label="Protocol" options={protocols} value={detector} onChange={set("detector")} />
          : <Choice label="Method" options={methods} value={method} onChange={set("method")} />}
      </div>
      <div className="options">
        {(method === "rumor" || method === "anti-entropy") && (
          <Setting title="Direction">
            <Choice label="Direction" options={modes} value={mode} onChange={set("mode")} />
          </Setting>
        )}
        {method === "rumor" && <Select title="Counter k" values={[1, 2, 3, 4, 5]} value={k} onChange={set("k")} />}
        <p className="note">{explain(settings)}</p>
        <div className="world">
          <Select title="Nodes" values={[5, 10, 25, 50, 75, 100]} value={nodes} onChange={set("nodes")} />
          <Select title="Packet loss" unit="%" values={[0, 5, 10, 20, 30]} value={loss} onChange={set("loss")} />
          <Setting title="Seed">
            <input
              aria-label="Seed"
              ref={input}
              defaultValue={seed}
              maxLength={32}
              onBlur={({ target }) => set("seed")(target.value ||= seed)}
              onKeyDown={({ currentTarget, key }) => key === "Enter" && set("seed")(currentTarget.value ||= seed)}
            />
          </Setting>
        </div>
      </div>
    </section>
  )
})
