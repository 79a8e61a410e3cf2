/** Tracks the pending probes that the application has requested. */
import type { Entry } from "../table/memberTable.ts"

/** Called with the result of a probe: whether the member has answered. */
export type OnProbed = (hasAnswered: boolean) => void

export class ProbeResults {
  readonly #waiting = new Map<Entry, Array<OnProbed>>()

  add(entry: Entry, onProbed: OnProbed): void {
    const waiting = this.#waiting.get(entry)
    if (waiting === undefined) this.#waiting.set(entry, [onProbed])
    else waiting.push(onProbed)
  }

  /** Called when a member has answered this node, or has not answered in time. */
  complete(entry: Entry, hasAnswered: boolean): void {
    const waiting = this.#waiting.get(entry)
    this.#waiting.delete(entry)
    for (const onProbed of waiting ?? []) onProbed(hasAnswered)
  }

  /** Reports all pending probes as unanswered. Called when this node leaves, because it then ignores all answers. */
  end(): void {
    for (const entry of [...this.#waiting.keys()]) this.complete(entry, false)
  }
}
