/** Formats the problems of a cluster. Their messages and remedies come from the nodes and from `Overview.compare`. */
import type * as Overview from "@effect-gossip/core/Overview"
import type { Problem } from "@effect-gossip/core/Status"
import { shorten } from "@effect-gossip/dashboard/internal"
import * as Effect from "effect/Effect"
import { listNames, type Screen, wrap } from "./layout.ts"
import * as Output from "./output.ts"

/** Turns `WrongKey` into "Wrong key". */
export const titleOf = (kind: string): string =>
  shorten(kind).replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)

export const showProblem = ({ kind, message, nodes, remedy, severity }: Problem, screen: Screen): Array<string> => {
  const [color, sign] = severity === "Error" ? ["red", "✗"] as const : ["yellow", "!"] as const
  return [
    `${screen.paint([color, "bold"], `${sign} ${titleOf(kind)}`)}  ${screen.paint("dim", listNames(nodes))}`,
    ...wrap(screen, "  ", message),
    ...wrap(screen, screen.paint("cyan", "  → "), remedy)
  ]
}

const showIncomplete: Output.View<Pick<Overview.Document, "unresponsive">> = ({ unresponsive }, screen) => {
  const names = listNames(unresponsive.map(({ name }) => name))
  const text = `No answer from ${names}, so this may be incomplete. Run "effect-gossip doctor".`
  return wrap(screen, screen.paint("yellow", "! "), text)
}

/** Warns that a result may be incomplete, if some nodes are unresponsive. */
export const warnIfIncomplete = ({ unresponsive }: Overview.Document) =>
  unresponsive.length === 0 ? Effect.void : Output.note({ unresponsive }, showIncomplete)
