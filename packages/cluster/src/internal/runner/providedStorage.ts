import { InvalidOption } from "@effect-gossip/core/Gossip"
import { fail } from "@effect-gossip/core/internal"
import { MessageStorage } from "effect/cluster/MessageStorage"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"

/** Fails if the application provides a storage that the option `storage` would replace. */
export const refuseIgnored = Effect.fnUntraced(function*(storage: string) {
  // If the context also has a `Sharding`, the storage belongs to that other runner, and is no mistake.
  if (storage === "byo" || Option.isSome(yield* Effect.serviceOption(Sharding))) return
  const hasMessages = Option.isSome(yield* Effect.serviceOption(MessageStorage))
  if (!hasMessages && Option.isNone(yield* Effect.serviceOption(RunnerStorage))) return
  const service = hasMessages ? "MessageStorage" : "RunnerStorage"
  const problem = `got ${storage}, which would ignore the provided ${service}. Remove its layer, or set storage to byo`
  return yield* fail(new InvalidOption({ option: "storage", problem }))
})
