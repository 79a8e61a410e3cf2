/**
 * The RPCs between the rate limiters of the nodes.
 *
 * `../../README.md` defines the terms _owner_, _count_, _check_ and _role_.
 *
 * ```text
 * call       the caller sends     the receiver
 * greet      its role             answers, which shows that it is reachable
 * check      a batch of checks    answers each check, or forwards it to the owner
 * read       keys                 returns its counts for these keys
 * merge      counts               keeps the stricter count for each key, and returns its own role
 * handOver   its role             sends its counts to their owners, and then answers
 * ```
 *
 * All times are durations, so the clocks of the nodes may differ.
 */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"

export const endpoint = "@effect-gossip/services/RateLimiter"

/** Maximum number of checks or counts in one call. */
export const maxBatch = 1024

export const maxKeyLength = 512

/** Maximum number of times that a check travels to another node. */
export const maxHops = 3

const batchOf = <S extends Schema.Top>(item: S) => Schema.Array(item).check(Schema.isMaxLength(maxBatch))

// An amount is not `Schema.Finite`, because Effect's rate limiter accepts infinite limits and windows.
const Amount = Schema.Number

/** The key of a count. It begins with `w` for a fixed window, or `b` for a token bucket: see `keyOf` in `counts.ts`. */
const Key = Schema.String.check(Schema.isMaxLength(maxKeyLength))

/** A node is `Joining` while it starts, then the `Owner` of a share of the keys, and `Leaving` while it stops. */
export const Role = Schema.Literals(["Joining", "Owner", "Leaving"])
export type Role = typeof Role.Type

export interface Check {
  readonly key: string
  readonly tokens: number
  readonly limit: number
  /** The time per token. For example, a limit of 100 tokens per minute gives 600. */
  readonly refillMillis: number
  /** Whether the tokens are granted even if they exceed the limit. */
  readonly allowOverflow: boolean
}

/** The sizes of one number, one check and one answer in the binary format of `packing.ts`, in bytes. */
export const fieldSize = 8
export const checkSize = 5 * fieldSize
export const answerSize = 4 * fieldSize

const PackedChecks = Schema.Struct({ keys: batchOf(Key), rows: Schema.Uint8Array }).check(
  Schema.makeFilter(({ keys, rows }) => rows.length === keys.length * checkSize, { expected: "one row for each key" })
)

const Count = Schema.Struct({
  /** The used tokens of a window, or the remaining tokens of a bucket. */
  level: Amount,
  /** Milliseconds until the window ends, or the bucket is full. */
  timeToLive: Amount,
  /** Milliseconds since the last refill of a bucket. */
  age: Amount
})
export type Count = typeof Count.Type

/**
 * The answer to a check. `level` is the level of the count after the check. `result` is the level as if the tokens were
 * granted, even if they were refused. For example, asking a bucket with 2 tokens for 3 gives the result -1 and the
 * level 2.
 */
export type Answer = Count & { readonly result: number }

/** The numbers of a check that tell the counts of one key apart: see `rates.ts`. */
const Rate = Schema.Struct({ limit: Amount, refillMillis: Amount })
export type Rate = typeof Rate.Type

const KeyedCount = Schema.Struct({ ...Count.fields, key: Key, rate: Schema.optionalKey(Rate) })
export type KeyedCount = typeof KeyedCount.Type

const adaptive = { key: Schema.String, tokens: Amount }

/**
 * The calls between rate limiters. Each one carries the caller's current role, so that the receiver never acts on an
 * outdated role. The exceptions are `adaptiveConsume` and `adaptiveFeedback`, which only run the operations of Effect's
 * `RateLimiterStore` with these names at the owner of a key.
 */
export class Requests extends RpcGroup.make(
  Rpc.make("greet", { payload: { role: Role } }),
  Rpc.make("check", {
    payload: {
      role: Role,
      /** The number of nodes to which the checks have travelled, including the receiver. */
      hops: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: maxHops })),
      /** The id of the batch in which the checks have started. It lets a node recognize a check that arrives twice. */
      trip: Schema.String.check(Schema.isMaxLength(64)),
      checks: PackedChecks
    },
    // One packed `Answer` for each check, in the same order.
    success: Schema.Uint8Array
  }),
  Rpc.make("read", { payload: { role: Role, keys: batchOf(Key) }, success: batchOf(KeyedCount) }),
  Rpc.make("merge", { payload: { role: Role, counts: batchOf(KeyedCount) }, success: Role }),
  Rpc.make("handOver", { payload: { role: Role } }),
  Rpc.make("adaptiveConsume", {
    payload: { ...adaptive, fallbackLimit: Amount, fallbackWindow: Schema.Duration },
    success: Schema.Struct({
      delay: Schema.Duration,
      epoch: Schema.Int,
      phase: Schema.Literals(["inactive", "cooldown", "learning", "learned"])
    })
  }),
  Rpc.make("adaptiveFeedback", {
    payload: { ...adaptive, epoch: Schema.Int, status: Schema.Int, retryAfter: Schema.UndefinedOr(Schema.Duration) }
  })
) {}
