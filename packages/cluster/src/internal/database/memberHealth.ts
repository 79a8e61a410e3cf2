/**
 * Effect's health check, answered by the membership. A runner that reaches the database but not the other members keeps
 * its locks. The check marks it as unhealthy in the database, and the runner then releases its shards.
 */
import { isLive, Membership } from "@effect-gossip/core/Membership"
import { RunnerHealth } from "effect/cluster/RunnerHealth"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"

export const layer = Layer.effect(
  RunnerHealth,
  Effect.map(Membership, (membership) => ({
    isAlive: ({ host }) =>
      membership.get(host).pipe(
        Effect.map(Option.exists(isLive)),
        // the database can list a new runner before gossip does
        Effect.repeat({ until: (isAlive) => isAlive, schedule: Schedule.spaced("500 millis") }),
        Effect.timeoutOption("10 seconds"),
        Effect.map(Option.isSome)
      )
  }))
)
