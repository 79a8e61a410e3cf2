/**
 * Finds out whether a runner has died while it had a call. A process that has stalled for a long time counts as dead
 * too.
 *
 * A lost connection or a lost lock is no proof, because an outage of the store causes both at a healthy runner. Gossip
 * gives no reliable answer either, because a runner can restart before its failure is detected. So the caller asks the
 * runner:
 *
 * ```text
 * caller             runner
 *   call        ->
 *   (the connection or the lock is lost)
 *   Uptime      ->
 *               <-   milliseconds since its start or its last long stall
 * ```
 *
 * The runner counts as dead if its uptime began after the call was sent, or if it does not answer.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Clock } from "effect/Clock"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import { LockTimeout, lockTimes } from "../locks.ts"

const endpoint = "@effect-gossip/cluster/Deaths"

/** `Uptime` returns the milliseconds since the start of the runner, or since its last long stall. */
class Requests extends RpcGroup.make(Rpc.make("Uptime", { success: Schema.Finite })) {}

/**
 * The length from which a stall counts as long, and the interval of the checks, in milliseconds. A runner extends its
 * locks within half of their lifetime, so a stall that is shorter than the other half loses no lock.
 */
const times = Effect.gen(function*() {
  const lockTimeout = (yield* LockTimeout) ?? lockTimes(yield* ShardingConfig).expiration
  return { longStall: lockTimeout / 2, interval: lockTimeout / 10 }
})

const handlers = Requests.toLayer(Effect.gen(function*() {
  const clock = yield* Clock
  const { interval, longStall } = yield* times
  let upSince = monotonicMillis(clock)
  let checkedAt = upSince
  let lastTimelyCheckAt = upSince

  /** Checks for a stall, and returns the uptime. Several late checks in a row count as one stall. */
  const uptime = Effect.sync(() => {
    const now = monotonicMillis(clock)
    const isTimely = now - checkedAt < 2 * interval
    if (isTimely) {
      lastTimelyCheckAt = now
    } else if (now - lastTimelyCheckAt > longStall) {
      // Let the new uptime begin well inside the stall. The caller must find that this moment lies after it has sent
      // the stalled call, and before it sends that call again. But its calculation is off by the network latency, so a
      // moment at the very start or end of the stall could fall on the wrong side.
      upSince = now - longStall / 2
    }
    checkedAt = now
    return now - upSince
  })
  yield* Effect.forkScoped(Effect.forever(Effect.delay(uptime, interval)))
  return { Uptime: () => uptime }
}))

/** Answers the `Uptime` requests of callers. */
export const layerServer = Layer.provide(MemberRpc.layerServer(Requests, { endpoint }), handlers)

export interface DeathCheck {
  /**
   * Waits for the runner's answer, at most for the time of a long stall, and names the death if there was one. All checks
   * that one process leaves without an answer name the same death, because the caller may only be cut off from it.
   */
  readonly death: Effect.Effect<Option.Option<string>>
}

/** An attempt of a call. A process that takes over a name has a higher incarnation. */
export interface Sent {
  readonly host: string
  readonly incarnation: number | undefined
  /** A monotonic time. */
  readonly sentAt: number
}

/** Returns a function that starts to ask a runner whether it has died after an attempt was sent. */
export const make = Effect.gen(function*() {
  const clock = yield* Clock
  const scope = yield* Effect.scope
  const { interval, longStall } = yield* times
  const { to } = yield* MemberRpc.client(Requests, { endpoint })
  /** The open `Uptime` request to each runner. All calls that were lost at the same runner share one request. */
  const uptimeRequests = new Map<string, Fiber.Fiber<number | "NoAnswer">>()

  const askUpSince = (host: string) =>
    to(host).Uptime().pipe(
      Effect.retry(Schedule.spaced(interval)),
      Effect.timeout(longStall),
      Effect.match({ onSuccess: (uptime) => monotonicMillis(clock) - uptime, onFailure: () => "NoAnswer" as const }),
      Effect.ensuring(Effect.sync(() => uptimeRequests.delete(host))),
      Effect.withTracerEnabled(false)
    )

  return Effect.fnUntraced(function*({ host, incarnation, sentAt }: Sent): Effect.fn.Return<DeathCheck> {
    const request = uptimeRequests.get(host) ?? (yield* Effect.forkIn(askUpSince(host), scope))
    uptimeRequests.set(host, request)
    const death = Effect.map(Fiber.join(request), (upSince) => {
      if (upSince === "NoAnswer") return Option.some(`${host} as ${incarnation}`)
      return upSince > sentAt ? Option.some(`${host} after ${sentAt}`) : Option.none()
    })
    return { death }
  })
})
