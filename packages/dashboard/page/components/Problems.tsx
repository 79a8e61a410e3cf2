import type { Problem } from "@effect-gossip/core/Status"
import * as Format from "../format.ts"
import type { Node } from "../model/nodes.ts"
import { Icon, Name, State, type Tone } from "./basics.tsx"

const maxOpen = 4
const maxProblems = 200
const maxNames = 3

/** Shows the parts between backticks as code. */
const withCode = (text: string) =>
  text.split(/`([^`]+)`/).map((part, index) => index % 2 === 0 ? part : <code key={index}>{part}</code>)

export const ProblemList = ({ onSelect, problems }: {
  readonly problems: ReadonlyArray<Problem>
  readonly onSelect?: (name: string) => void
}) => (
  <ul className="problem-list">
    {problems.map(({ message, nodes, remedy, severity }, index) => (
      <li key={index}>
        <State tone={severity === "Error" ? "bad" : "warning"}>{severity}</State>
        <div>
          <p className="cause">{withCode(message)}</p>
          <p className="remedy">{withCode(remedy)}</p>
        </div>
        {onSelect && (
          <p className="chips">
            {nodes.slice(0, maxNames).map((name, index) => (
              <button key={index} type="button" className="chip" onClick={() => onSelect(name)}>
                <Name>{name}</Name>
              </button>
            ))}
            {nodes.length > maxNames && <span className="muted">and {nodes.length - maxNames} more</span>}
          </p>
        )}
      </li>
    ))}
  </ul>
)

const verdictOf = (problems: ReadonlyArray<Problem>, answering: number): { tone: Tone; title: string } => {
  if (problems.length > 0) {
    const hasError = problems.some(({ severity }) => severity === "Error")
    return { tone: hasError ? "bad" : "warning", title: Format.plural(problems.length, "problem") }
  }
  return answering === 0 ? { tone: "warning", title: "No node answers" } : { tone: "good", title: "No problems" }
}

export const Problems = ({ nodes, onSelect, problems, staleAge }: {
  readonly problems: ReadonlyArray<Problem>
  readonly nodes: ReadonlyArray<Node>
  readonly staleAge?: number | undefined
  readonly onSelect: (name: string) => void
}) => {
  const expected = nodes.filter(({ isGone }) => !isGone).length
  const answering = nodes.filter(({ view }) => view !== undefined)
  const ready = answering.filter(({ report }) => report!.document.notReady.length === 0).length
  const { title, tone } = staleAge === undefined
    ? verdictOf(problems, answering.length)
    : { tone: "warning" as const, title: "No current data" }
  return (
    <section className={`card problems span-6 is-${tone}`} aria-label="Problems">
      <header>
        <span className="badge">
          <Icon tone={tone} />
        </span>
        <h2 aria-live="polite">{title}</h2>
        {expected > 0 && (
          <p className="note">
            {staleAge !== undefined && `${Format.age(staleAge)} ago: `}
            {Format.plural(expected, "node")} · {answering.length} answering · {ready} ready
          </p>
        )}
      </header>
      {problems.length > 0 && <ProblemList problems={problems.slice(0, maxOpen)} onSelect={onSelect} />}
      {problems.length > maxOpen && (
        <details>
          <summary>{Format.plural(problems.length - maxOpen, "more problem")}</summary>
          <ProblemList problems={problems.slice(maxOpen, maxProblems)} onSelect={onSelect} />
        </details>
      )}
    </section>
  )
}
