/** Starts a process of `pnpm bench soak`, and gives it orders. */
import { Effect, Semaphore } from "effect"
import { fork } from "node:child_process"
import * as Path from "node:path"
import type { Orders } from "./orders.ts"

export type Child = Effect.Success<ReturnType<typeof start>>

/** Waits until the node of the process is ready. The process is killed when the scope closes. */
export const start = Effect.fnUntraced(function*(name: string, env: Record<string, string>) {
  const child = yield* Effect.acquireRelease(
    Effect.sync(() =>
      fork(Path.join(import.meta.dirname, "process.ts"), {
        env: { ...process.env, ...env, GOSSIP_NAME: name },
        execArgv: ["--expose-gc"],
        stdio: ["ignore", 2, 2, "ipc"]
      })
    ),
    (child) => Effect.sync(() => child.kill())
  )
  const turn = yield* Semaphore.make(1)

  const ask = <K extends keyof Orders>(order: K, ...args: Parameters<Orders[K]>) =>
    Effect.callback<ReturnType<Orders[K]>>((resume) => {
      const fail = () => resume(Effect.die(`process ${name} has ended before it answered "${order}"`))
      child.once("exit", fail).once("message", ([answer]: [ReturnType<Orders[K]>]) => {
        child.off("exit", fail)
        resume(Effect.succeed(answer))
      })
      child.send([order, ...args], (error) => error && fail())
    }).pipe(Effect.timeout("2 minutes"), turn.withPermits(1))

  const stop = Effect.tap(ask("leave"), () => Effect.sync(() => child.disconnect()))
  return { ask, stop, address: yield* ask("ready") }
})
