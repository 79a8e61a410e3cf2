/** `pnpm add-ons bench listeners`. */
import { Effect } from "effect"
import { Command } from "effect/cli"
import { report } from "../../../../lab/src/shared/checks.ts"
import { json } from "../../../../lab/src/shared/flags.ts"
import { measure } from "./measure.ts"

export const listenersCommand = Command.make(
  "listeners",
  { json },
  Effect.fn(function*({ json }) {
    yield* report(yield* measure, json)
  })
).pipe(
  Command.withDescription(
    "Measure the heap of 100,000 listeners, beside node-redis: about 2 minutes, with redis-server"
  )
)
