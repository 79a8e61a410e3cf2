/** The command `propagation`, which measures how long a message from one node takes to reach all members. */
import type { Propagation } from "@effect-gossip/core/Status"
import { shorten } from "@effect-gossip/dashboard/internal"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { Failure } from "../failure.ts"
import { count, duration, table } from "../layout.ts"
import { measure } from "../measure.ts"
import * as Output from "../output.ts"
import * as Targets from "../targets.ts"

const show: Output.View<Propagation & { readonly from: string }> = (result, screen) => {
  const { from, late, members, p50, p99, reached } = result
  const { paint } = screen
  if (members === 0) return [`${paint("bold", shorten(from))} has no other live member.`]
  const figure = (name: string, millis: number) => `${paint("dim", name)} ${paint("bold", duration(millis))}`
  const rows = late.map(({ millis, name }) => [
    shorten(name),
    millis === undefined ? paint("red", "no confirmation") : paint("yellow", duration(millis))
  ])
  const sign = reached < members ? paint("red", "✗") : paint("green", "✓")
  const sender = paint("bold", shorten(from))
  const lines = [`${sign} A message from ${sender} has reached ${reached} of ${count(members, "other member")}.`]
  if (reached !== 0) lines.push(`  ${figure("p50", p50)}   ${figure("p99", p99)}`)
  if (late.length > 0) lines.push("", ...table(screen, ["LATE", "TIME"], rows).map((line) => `  ${line}`))
  return lines
}

const from = Flag.String("from").pipe(
  Flag.withDescription("The name of the node that sends the message. Default: the first one"),
  Flag.optional
)

export const propagation = Command.make(
  "propagation",
  { from, ...Targets.flags() },
  Effect.fnUntraced(function*({ from, ...flags }) {
    const result = yield* measure(yield* Targets.source(flags), Option.getOrUndefined(from))
    yield* Output.print(result, show)
    if (result.reached < result.members) return yield* new Failure({ reason: "Problem" })
  }, Output.reportFailure)
).pipe(Command.withDescription("Measure how long a message takes to reach all members"))
