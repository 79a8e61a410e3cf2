/**
 * Effect's health check, which pings a runner, with a limit of 10 s for all attempts. Without the check, a runner that
 * reaches the database but answers no calls would keep its locks. A failed check marks that runner as unhealthy in the
 * database, and the runner then releases its shards.
 */
import { Membership } from "@effect-gossip/core/membership/Membership"
import { RunnerHealth } from "effect/cluster/RunnerHealth"
import { Runners } from "effect/cluster/Runners"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"

export const layer = Layer.effect(
  RunnerHealth,
  Effect.gen(function*() {
    const runners = yield* Runners
    const { id: self } = yield* (yield* Membership).self
    return RunnerHealth.of({
      isAlive: (address) =>
        address.host === self ? Effect.succeed(true) : runners.ping(address).pipe(
          // Retry, because the database can list a new runner before gossip knows its node.
          Effect.retry(Schedule.spaced("500 millis")),
          Effect.timeout("10 seconds"),
          Effect.isSuccess
        )
    })
  })
)
