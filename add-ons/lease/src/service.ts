/**
 * The service `Lease`, with its options and models. `Lease.ts` builds it from `internal/`, and exports these parts.
 *
 * @since 0.1.0
 */
import { OptionSchema } from "@effect-gossip/core/AddOn"
import type { Ended, GossipError, InvalidOption, PermanentFailure } from "@effect-gossip/core/Gossip"
import type * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import type * as Cron from "effect/Cron"
import type * as DateTime from "effect/DateTime"
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import type * as Stream from "effect/Stream"
import type { LeaseError, LeaseLost, LeaseStoreFailed } from "./errors.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

const durationBounds = { minimum: "300 millis", maximum: "10 minutes" } as const
const tokenBounds = { minimum: 0, maximum: 2 ** 47 }

/**
 * Options for the leases of a node. They may differ between nodes, so a rolling deploy can change them.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /**
   * How long a lease stays valid without contact with the store, 300 ms to 10 min. A longer duration lets leases
   * survive longer outages and lowers the load on the store, but delays the takeover after a crash. Each call of the store
   * must take less than half of this time. Default: the `leaseDuration` of `LeaseNode.layer`, otherwise 3 s.
   */
  duration: OptionSchema.duration("3 seconds", durationBounds),
  /**
   * All fencing tokens of this node are higher than this number, 0 to 2^47. Default: 0. Tokens are at least the Unix
   * time in milliseconds, so they normally keep growing when you move to a new store. Set this option only if a wrong
   * clock has produced tokens above the current time in the former store.
   */
  lastToken: OptionSchema.integer(0, tokenBounds)
})

/**
 * @category options
 * @since 0.1.0
 */
export interface Options extends Schema.Codec.Encoded<typeof Options> {}

/**
 * Options of a job that `Lease.cron` runs.
 *
 * @category options
 * @since 0.1.0
 */
export const CronOptions = Schema.Struct({
  /**
   * The job skips a run after this number of unfinished attempts, 1 to 100. Default: 3. An attempt is unfinished if its
   * node crashes or loses the lease before the end is recorded, or if the attempt fails and its node stops before that
   * failure is final, usually after a minute. So with 1, a run is not repeated if its database closes before the node sees
   * the stop.
   *
   * The nodes also report the problem `RunsSkipped` after this number of unfinished attempts in a row, even if the
   * attempts belong to different runs. An attempt that fails by itself ends that row.
   */
  maxAttempts: OptionSchema.integer(3, { minimum: 1, maximum: 100 })
})

/**
 * @category options
 * @since 0.1.0
 */
export interface CronOptions extends Schema.Codec.Encoded<typeof CronOptions> {}

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

/**
 * A lease that this node holds.
 *
 * @category models
 * @since 0.1.0
 */
export interface HeldLease {
  readonly name: string
  /** The fencing token. Each new holder of a lease gets a higher token than all earlier holders. */
  readonly token: number
  /** The time at which the lease ends if it is not extended, according to this node's wall clock. */
  readonly expiresAt: DateTime.Utc
}

/**
 * The lease that `Lease.withLease` passes to its job.
 *
 * @category models
 * @since 0.1.0
 */
export interface JobLease extends HeldLease {
  /**
   * Aborts when the job must stop: the node shuts down, the caller is interrupted, or the lease is lost. Its `reason`
   * is an `Error` with the name `AbortError`, and with a message that says why.
   */
  readonly signal: AbortSignal
}

/**
 * One run of a job that `Lease.cron` has started.
 *
 * @category models
 * @since 0.1.0
 */
export interface CronRun {
  /** The time for which the run was scheduled. A repeated run has the same time, so it can be an idempotency key. */
  readonly scheduledAt: DateTime.Utc
  /** The fencing token of the job's lease. */
  readonly token: number
  /**
   * Aborts when the run must stop, like the signal of a {@link JobLease}. A run that has read this property, also by
   * destructuring or a spread, is repeated if it is still running at the abort.
   */
  readonly signal: AbortSignal
}

// -----------------------------------------------------------------------------
// services
// -----------------------------------------------------------------------------

/**
 * The leases of a node.
 *
 * **When to use**
 *
 * Use `Lease.withLease` for a few jobs. Use `acquire`, `refresh` and `release` to manage many leases together, for
 * example one for each shard.
 *
 * **Details**
 *
 * A lease name is 1 to 128 bytes long and contains no white space. An invalid name fails with `InvalidOption`.
 * `withLease` and `cron` also fail with this error if the store has no room for a further name.
 *
 * @category services
 * @since 0.1.0
 */
export class Lease extends Context.Service<Lease, {
  /** The option `duration`, in milliseconds. */
  readonly duration: number

  /** See `Lease.withLease`. */
  readonly withLease: {
    <A, E, R>(
      name: string,
      job: Effect.Effect<A, E, R> | ((lease: JobLease) => Effect.Effect<A, E, R>)
    ): Effect.Effect<A, E | LeaseError<LeaseLost> | GossipError<InvalidOption | Ended>, Exclude<R, Scope.Scope>>
    <A>(
      name: string,
      job: (lease: JobLease) => PromiseLike<A>
    ): Effect.Effect<A, Cause.UnknownError | LeaseError<LeaseLost> | GossipError<InvalidOption | Ended>>
  }

  /** See `Lease.cron`. */
  readonly cron: <A, E, R = never>(
    name: string,
    schedule: Cron.Cron | string,
    job: Effect.Effect<A, E, R> | ((run: CronRun) => Effect.Effect<A, E, R> | PromiseLike<unknown>),
    options?: CronOptions
  ) => Effect.Effect<never, GossipError<InvalidOption | Ended>, Exclude<R, Scope.Scope>>

  /**
   * Makes one attempt to get the given leases. Returns the names of the leases that this node now
   * holds. The leases expire unless `refresh` extends them.
   *
   * Returns an empty list if the store does not answer. Wait for a random time before you try again, so
   * that nodes do not always ask at the same moment.
   *
   * Do not pass a name that `withLease` or `cron` uses: `acquire` also returns the lease of a job that runs on this node,
   * and `release` then takes the lease away from that job.
   */
  readonly acquire: (names: ReadonlyArray<string>) => Effect.Effect<ReadonlyArray<string>, GossipError<InvalidOption>>

  /**
   * Extends the given leases. Returns the names of the leases that were extended. Call `refresh` at least three times
   * per `duration`.
   *
   * The call does not contact the store. The node regularly tells the store that it is still running, and a lease lasts
   * at most `duration` beyond the last such renewal that the store has confirmed.
   */
  readonly refresh: (names: ReadonlyArray<string>) => Effect.Effect<ReadonlyArray<string>, GossipError<InvalidOption>>

  /**
   * Releases the given leases. This node stops holding them immediately. The call completes when other nodes can get
   * the leases, or after a third of `duration` without an answer.
   */
  readonly release: (names: ReadonlyArray<string>) => Effect.Effect<void, GossipError<InvalidOption>>

  /** Returns whether this node currently holds a lease, according to its own clock. */
  readonly holds: (name: string) => boolean

  /** The leases that this node holds now. */
  readonly held: Effect.Effect<ReadonlyArray<HeldLease>>

  /**
   * Returns a map from the name of each lease that starts with `prefix` to the name of the node that holds it. The
   * answer can be half of `duration` old, so it never gives the right to act. Frequent calls are cheap.
   *
   * Waits for the next answer of a slow store. Fails with `LeaseStoreFailed` if the store has not answered recently.
   */
  readonly holders: (prefix?: string) => Effect.Effect<ReadonlyMap<string, string>, LeaseError<LeaseStoreFailed>>

  /**
   * Emits the list of leases that this node holds, first on subscription and then after each change. A slow subscriber
   * gets only the latest list. The stream ends when the node is closed, and fails if the node gives up restarting after
   * defects.
   */
  readonly changes: Stream.Stream<ReadonlyArray<HeldLease>, GossipError<InvalidOption | PermanentFailure>>

  /**
   * Hides the leases whose names begin with `prefix`. The node's status document no longer lists them, and records no
   * new events about them. The node does not log that it got such a lease, but it still warns when it loses one.
   */
  readonly hide: (prefix: string) => Effect.Effect<void>
}>()(
  // the key appears in the compiler's messages, so it has the public name
  // @effect-diagnostics-next-line deterministicKeys:off
  "@effect-gossip/lease/Lease"
) {}
