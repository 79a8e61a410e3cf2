import type { Problem } from "@effect-gossip/core/Status"
import * as Format from "../format.ts"
import type { Node } from "../model/nodes.ts"
import { Icon, Name, State } from "./basics.tsx"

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

export const Problems = ({ nodes, onSelect, problems }: {
  readonly problems: ReadonlyArray<Problem>
  readonly nodes: ReadonlyArray<Node>
  readonly onSelect: (name: string) => void
}) => {
  const expected = nodes.filter(({ isGone }) => !isGone).length
  const answering = nodes.filter(({ view }) => view !== undefined)
  const ready = answering.filter(({ report }) => report!.document.notReady.length === 0).length
  const errors = problems.filter(({ severity }) => severity === "Error").length
  const tone = errors > 0 ? "bad" : problems.length > 0 || answering.length === 0 ? "warning" : "good"
  const title = problems.length > 0
    ? Format.plural(problems.length, "problem")
    : answering.length === 0
    ? "No node answers"
    : "No problems"
  return (
    <section className={`card problems span-6 is-${tone}`} aria-label="Problems">
      <header>
        <span className="badge">
          <Icon tone={tone} />
        </span>
        <h2 aria-live="polite">{title}</h2>
        {expected > 0 && (
          <p className="note">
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
