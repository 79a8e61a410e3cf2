import { Effect } from "effect"
import { fork } from "node:child_process"

/** Starts a process, and waits until it answers an empty order. Returns a function that gives it an order. */
export const startWorker = Effect.fnUntraced(
  function*<Order extends object, Report>(file: string, env: Record<string, string>) {
    const child = yield* Effect.acquireRelease(
      // the process writes its log to standard error
      Effect.sync(() =>
        fork(file, {
          env: { ...process.env, ...env },
          stdio: ["ignore", 2, 2, "ipc"]
        })
      ),
      (child) => Effect.sync(() => child.kill())
    )
    const ask = (order: Partial<Order>) =>
      Effect.callback<Report>((resume) => {
        const fail = () => resume(Effect.die(`the ${env["ROLE"]} of the set-up ${env["SETUP"]} has ended`))
        child.once("exit", fail).once("message", (report: Report) => {
          child.off("exit", fail)
          resume(Effect.succeed(report))
        })
        child.send(order, (error) => error && fail())
      }).pipe(Effect.timeout("2 minutes"))
    yield* ask({})
    return ask
  }
)
