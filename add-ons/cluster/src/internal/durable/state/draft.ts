/**
 * A draft collects the changes of one handler to the state, the timers and the events of an entity. They take effect
 * only when the draft is committed.
 *
 * A timer without a time runs right after the commit, and is called an **outbox** timer. If a handler deletes its
 * entity, the outbox timers that this handler sets still run.
 */
import type { StoredEvent } from "../../../EntityStore.ts"
import { TooLarge } from "../../messages/errors.ts"
import { deletion } from "../../messages/protocol.ts"
import { exceeds, sizeOf } from "../../names.ts"
import type { Definition } from "../definition.ts"
import * as Row from "./row.ts"
import * as UnknownFields from "./unknownFields.ts"

export interface Change<S> {
  readonly row: Row.Row<S>
  readonly events: ReadonlyArray<StoredEvent>
}

export class Draft<S> {
  readonly base: Row.Row<S>
  value: S
  timers: Row.Row<S>["timers"]
  /** New events, as JSON. */
  readonly events: Array<string> = []
  /** The state on which the handler's changes build: that of `base`, or the initial state after a deletion. */
  #state: Row.State<S>
  /** The timers without a time that this handler has set. */
  readonly #outbox = new Set<Row.StoredTimer>()
  #hasDeleted = false

  constructor(base: Row.Row<S>) {
    this.base = base
    this.value = base.state.value
    this.timers = base.timers
    this.#state = base.state
  }

  addTimer(timer: Row.StoredTimer): void {
    this.timers = [...this.timers, timer]
    if (timer.isOutbox) this.#outbox.add(timer)
  }

  removeTimer(matches: (timer: Row.StoredTimer) => boolean): void {
    if (this.timers.some(matches)) this.timers = this.timers.filter((timer) => !matches(timer))
  }

  delete(initial: S): void {
    const wasDeleted = Row.isDeleted(this.base)
    this.#hasDeleted = true
    // Remove all timers, except the outbox timers of this handler and of an earlier deletion.
    this.removeTimer((timer) => !this.#outbox.has(timer) && !(wasDeleted && timer.isAfterDeletion === true))
    if (wasDeleted && !this.#hasData) return
    this.#state = { value: initial, stored: null }
    this.value = initial
    this.events.push(deletion)
  }

  get isChanged(): boolean {
    return this.#hasData || this.timers !== this.base.timers
  }

  /** Whether the handler has changed the state or the history. */
  get #hasData(): boolean {
    return this.value !== this.base.state.value || this.events.length > 0
  }

  /** Returns the new row, unless it breaks a limit. Throws if the state does not match its schema. */
  finish<T, E>(definition: Definition<S, T, E>, entity: string, newId: () => string): Change<S> | TooLarge {
    const { base } = this
    const { events, isDeleted, timers } = this.#ending()
    const { maxEvents, maxSize: limit } = definition
    const large = events.find((event) => exceeds(event, limit))
    if (large !== undefined) return new TooLarge({ entity, part: "event", size: sizeOf(large), limit })

    const before = base.history
    const last = before.last + events.length
    const history = {
      ...before,
      epoch: before.epoch === "" && last > 0 ? newId() : before.epoch,
      last,
      // Keep the events before a deletion until the entity is used again, so that connected followers (the readers of
      // the event stream) can finish reading them.
      trimmed: Math.max(before.trimmed, isDeleted && events.length === 0 ? 0 : before.deleted, last - maxEvents),
      deleted: events.includes(deletion) ? before.last + events.lastIndexOf(deletion) + 1 : before.deleted
    }
    const row = Row.make({ ...base, state: this.#encodeState(definition), timers, history })
    // Accept a row above the limit if it has not grown, so that a state can shrink after its limit was lowered.
    if (exceeds(row.text, limit) && sizeOf(row.text) > sizeOf(base.text)) {
      return new TooLarge({ entity, part: "state", size: sizeOf(row.text), limit })
    }
    return { row, events: events.map((value, index) => ({ position: before.last + index + 1, value })) }
  }

  /**
   * Returns the final events and timers. If the entity ends up deleted, the deletion becomes the last event, and the
   * new outbox timers get the flag `isAfterDeletion`.
   */
  #ending() {
    const { base, events, timers } = this
    const staysDeleted = base.timers.length > 0 && Row.isDeleted(base) && !this.#hasData
    const isDeleted = (this.#hasDeleted || staysDeleted) && this.value === this.#state.value &&
      timers.every((timer) => timer.isAfterDeletion === true || this.#outbox.has(timer))
    return !isDeleted ? { isDeleted, events, timers } : {
      isDeleted,
      events: events.length === 0 ? [] : [...events.filter((event) => event !== deletion), deletion],
      timers: timers.map((timer) => this.#outbox.has(timer) ? { ...timer, isAfterDeletion: true } : timer)
    }
  }

  #encodeState<T, E>({ state: format }: Definition<S, T, E>): Row.State<S> {
    const { value } = this
    if (value === this.#state.value) return this.#state
    const former = this.#state.fields
    const known = format.toJson(value)
    const all = former === undefined ? known : UnknownFields.keep(former.all, former.known, known)
    const stored = { ...this.#state.stored, ...format.toStored(all) }
    return { value, stored, fields: former && { all, known } }
  }
}
