/** The command `leases`, which lists the leases that the nodes hold. */
import { AddOns } from "@effect-gossip/dashboard/internal"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { overviewOf } from "../gather.ts"
import { compareNames, shorten, table } from "../layout.ts"
import * as Output from "../output.ts"
import { warnIfIncomplete } from "../problems.ts"
import * as Targets from "../targets.ts"

const show: Output.View<ReadonlyArray<{ name: string; holder: string; token: number }>> = (leases, screen) =>
  leases.length === 0 ? ["No node holds a lease."] : table(
    screen,
    ["LEASE", "HOLDER", "FENCING TOKEN"],
    leases.map(({ holder, name, token }) => [screen.paint("bold", shorten(name, 64)), shorten(holder), String(token)])
  )

export const leases = Command.make(
  "leases",
  Targets.flags(),
  Effect.fnUntraced(function*(flags) {
    const overview = yield* overviewOf(yield* Targets.source(flags))
    const held = overview.reports.flatMap(({ document }) =>
      AddOns.leasesOf(document).map(({ name, token }) => ({ name, holder: document.name, token }))
    )
    yield* Output.print(held.sort((a, b) => compareNames(a.name, b.name)), show)
    yield* warnIfIncomplete(overview)
  }, Output.reportFailure)
).pipe(Command.withDescription("List the leases and their holders, without those of shards"))
