/** Measures how long a message takes to reach all members, for the command `propagation` and for the dashboard. */
import { Propagation } from "@effect-gossip/core/Status"
import * as Effect from "effect/Effect"
import { Failure } from "./failure.ts"
import { askAll } from "./gather.ts"
import { listNames } from "./layout.ts"
import { send, toFailure } from "./request.ts"
import type { Source } from "./targets.ts"

/** The time that a node waits for the members to confirm its test message (the "canary"), in milliseconds. */
const canaryTimeout = 10_000

/** Asks one node to measure the propagation time: the node named `from`, or else the first of those that answer. */
export const measure = Effect.fnUntraced(function*(source: Source, from?: string) {
  const { answers } = yield* askAll(source)
  const sender = answers.find(({ document }) => from === undefined || document.name === from)
  if (sender === undefined) {
    return yield* new Failure({
      reason: "NoAnswer",
      error: `No node with the name ${from} has answered.`,
      remedy: `Give --from one of these names: ${listNames(answers.map(({ document }) => document.name), 10)}.`
    })
  }
  const timeout = source.timeout + canaryTimeout
  const request = send(sender.target, { method: "POST", path: "/propagation", answer: Propagation, timeout })
  const result = yield* Effect.mapError(request, toFailure)
  return { from: sender.document.name, ...result }
})
