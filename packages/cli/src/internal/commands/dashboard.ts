/** The command `dashboard`, which serves a web page about the cluster until the user presses Ctrl-C. */
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { portFlag } from "../dashboardPort.ts"
import { askAll } from "../gather.ts"
import * as Interruption from "../interruption.ts"
import * as Output from "../output.ts"
import * as Targets from "../targets.ts"

export const dashboard = Command.make(
  "dashboard",
  { port: portFlag("port"), ...Targets.flags({ defaultTimeoutSeconds: 2 }) },
  Effect.fnUntraced(
    function*({ port, ...flags }) {
      const source = yield* Targets.source(flags)
      // Ask the nodes once before serving, so that a wrong URL or token is reported in the terminal, and not on the
      // page.
      yield* askAll(source)
      // Load the server only here, because its modules would slow the start of each other command.
      const DashboardServer = yield* Effect.promise(() => import("../dashboardServer.ts"))
      const url = yield* DashboardServer.serve(source, port, { requiresToken: true })
      yield* Interruption.treatAsNormalEnd
      yield* Output.print({ url }, ({ url }, { paint }) => [
        `${paint("bold", "Dashboard")}  ${paint("underline", url)}  ${paint("dim", "Ctrl-C ends.")}`
      ])
      return yield* Effect.never
    },
    Effect.scoped,
    Output.reportFailure
  )
).pipe(Command.withDescription("Serve the dashboard on this machine"))
