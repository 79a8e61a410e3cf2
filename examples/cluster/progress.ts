/** Progress of the demo: finished steps, and the condition for which the current step waits. */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as SubscriptionRef from "effect/SubscriptionRef"

/** A condition for which a step waits. */
export interface Waiting {
  readonly did: string
  readonly until?: string
  /** The step waits until `of` processes see the condition. `done` is the number of processes that already see it. */
  readonly done: number
  readonly of: number
}

/** A step of the demo. Times are read from the monotonic clock, in milliseconds. */
export interface Step {
  readonly title: string
  readonly startedAt: number
  readonly waiting: Waiting
  /** Result of a finished step. */
  readonly outcome?: { readonly text: string; readonly endedAt: number; readonly failed: boolean }
}

export interface Snapshot {
  readonly startedAt: number
  /** Names of all processes, including those that have not started. */
  readonly names: ReadonlyArray<string>
  /** Titles of all steps. */
  readonly titles: ReadonlyArray<string>
  /** Steps that have started. */
  readonly steps: ReadonlyArray<Step>
}

export class Progress
  extends Context.Service<Progress, SubscriptionRef.SubscriptionRef<Snapshot>>()("examples/cluster/Progress")
{
  static readonly layer = (options: Pick<Snapshot, "names" | "titles">) =>
    Layer.effect(
      Progress,
      Effect.flatMap(now, (startedAt) => SubscriptionRef.make<Snapshot>({ ...options, startedAt, steps: [] }))
    )
}

/** Current time on the monotonic clock, in milliseconds. */
export const now: Effect.Effect<number> = Effect.map(Clock.monotonicTimeNanos, (nanos) => Number(nanos) / 1e6)

/** Describes the condition in words. */
export const describe = ({ did, until }: Waiting): string => until === undefined ? did : `${did}, until ${until}`
