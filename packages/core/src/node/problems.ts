/**
 * Tracks the active problems of a node, for its status document. A problem is a logged warning whose cause still
 * exists. By default, the problem shows the text of that warning.
 *
 * The warning "the disk is full. Delete old files" with the remedy "Delete old files" becomes the message "The disk is
 * full.". Our own warnings pass their `remedy`. Without one, all that follows the first sentence is the remedy. That default
 * serves users' protocols, and the interfaces that carry only a text: a refusal of a transport, and a reason of `Readiness`.
 */
import { RecentMap } from "../internal/collections/recentMap.ts"
import { findRemedy } from "../internal/errors/remedy.ts"
import type { Diagnosis, Problem, ProblemType } from "./Status.ts"

/**
 * A problem without its own `isActive` function ends when its warning stops recurring. The node waits 2.5 times the
 * longest pause between two warnings, within these bounds in milliseconds. For example, a warning that has come every
 * 10 s ends 25 s after the last one.
 */
const minSilence = 15_000
const maxSilence = 60_000
const silenceFactor = 2.5

/** Maximum number of problems of one kind. The limit is per kind, so that a flood of one kind hides no other. */
const maxPerKind = 16

interface Entry {
  readonly text: string
  readonly diagnosis: Diagnosis
  readonly firstAt: number
  readonly lastAt: number
  readonly longestPause: number
}

/**
 * Adds a full stop, and capitalizes the first word if it consists of lowercase letters. A word among `names` stays as it
 * is, because a node `web` must not appear as `Web`.
 */
const toSentence = (text: string, names: ReadonlyArray<string | undefined>): string => {
  const firstWord = /^[a-z]+(?= )/.exec(text)?.[0]
  const isOrdinaryWord = firstWord !== undefined && !names.includes(firstWord)
  const capitalized = isOrdinaryWord ? text[0]!.toUpperCase() + text.slice(1) : text
  return capitalized.endsWith(".") ? capitalized : `${capitalized}.`
}

/** Divides the text of a warning into cause and remedy. */
export const toProblem = (self: string, warning: string, diagnosis: Diagnosis): Problem => {
  const { about, kind, nodes = [self], severity = "Warning", symptomOf, text = warning } = diagnosis
  const remedy = diagnosis.remedy ?? findRemedy(text) ?? "Read the log of this node"
  const message = text.endsWith(`. ${remedy}`) ? text.slice(0, -remedy.length - 1) : text
  return {
    kind,
    severity,
    nodes,
    ...about !== undefined && { about },
    ...symptomOf && { symptomOf },
    message: toSentence(message, [...nodes, about]),
    remedy: toSentence(remedy, [])
  }
}

/** Returns whether a problem is active: it has recurred for at least `gracePeriod` milliseconds, and has not ended. */
const isCurrent = ({ diagnosis: { isActive, gracePeriod = 0 }, firstAt, lastAt, longestPause }: Entry, now: number) => {
  const hasOutlastedGracePeriod = lastAt - firstAt >= gracePeriod
  if (!hasOutlastedGracePeriod) return false
  const allowedSilence = Math.min(maxSilence, Math.max(minSilence, silenceFactor * longestPause))
  const isRecurring = now - lastAt < allowedSilence
  return isActive?.() ?? isRecurring
}

/** Called once for each kind and severity, when the first such problem is raised. */
type OnFirst = (type: ProblemType) => void

export class Problems {
  readonly #self: string
  readonly #kinds = new Map<string, RecentMap<string, Entry>>()
  readonly #onFirst: OnFirst | undefined
  readonly #reported = new Set<string>()

  constructor(self: string, onFirst?: OnFirst) {
    this.#self = self
    this.#onFirst = onFirst
  }

  /** Reports a problem, or records that it has occurred again. */
  report(text: string, diagnosis: Diagnosis, now: number): void {
    const { about = "", kind, nodes = [], severity = "Warning" } = diagnosis
    if (!this.#reported.has(`${kind} ${severity}`)) this.#onFirst?.({ kind, severity })
    this.#reported.add(`${kind} ${severity}`)
    const entries = this.#kinds.getOrInsertComputed(kind, () => new RecentMap(maxPerKind))
    const key = `${about} ${nodes.join(" ")}`
    const before = entries.get(key)
    // A warning after a long pause starts a new problem. For a problem with a `gracePeriod`, a shorter pause already
    // starts a new one. Otherwise two unrelated failures could count as one failure that has outlasted the grace
    // period.
    const maxPause = diagnosis.gracePeriod === undefined ? maxSilence : minSilence
    const times = before === undefined || now - before.lastAt >= maxPause
      ? { firstAt: now, longestPause: 0 }
      : { firstAt: before.firstAt, longestPause: Math.max(before.longestPause, now - before.lastAt) }
    entries.set(key, { text, diagnosis, lastAt: now, ...times })
  }

  current({ kind, severity }: ProblemType, now: number): Array<Problem> {
    return [...this.#kinds.get(kind)?.values() ?? []]
      .filter((entry) => (entry.diagnosis.severity ?? "Warning") === severity && isCurrent(entry, now))
      .map(({ diagnosis, text }) => toProblem(this.#self, text, diagnosis))
  }
}
