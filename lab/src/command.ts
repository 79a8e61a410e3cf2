/** Entry point of `pnpm lab`, which runs simulated experiments with the production code. */
import { Command } from "effect/cli"
import * as Attack from "./attack/commands.ts"
import * as Epidemics from "./epidemics/commands.ts"
import * as Growth from "./growth/commands.ts"
import * as Membership from "./membership/commands.ts"
import * as Reconcile from "./reconcile/commands.ts"

export const command = Command.make("lab").pipe(
  Command.withDescription(
    `Run the production code in simulated experiments. The same seed gives the same result.

  Membership   trace, detection, loss, lifeguard, load: see docs/concepts.md and docs/performance.md
  Replication  reconcile, growth: see docs/performance.md
  Security     attack: see docs/reference/security.md
  Epidemics    all other commands, which spread one rumor: see docs/concepts.md

  The epidemics and reconcile run bare state machines, and rumors never expire in them.
  The other commands run whole nodes.`
  ),
  Command.withSubcommands([
    ...Membership.commands,
    ...Epidemics.commands,
    ...Reconcile.commands,
    ...Growth.commands,
    ...Attack.commands
  ])
)
