/** Starts a process of an example and prints its output. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { ChildProcess } from "effect/process"
import * as Stream from "effect/Stream"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as NodeOS from "node:os"
import * as NodePath from "node:path"

// only the first process has to compile the modules
const compileCache = process.env["NODE_COMPILE_CACHE"] ??
  NodePath.join(NodeOS.tmpdir(), "effect-gossip-compile-cache")

/** Starts a Node.js process. The process ends when the scope closes. */
export const spawned = Effect.fnUntraced(
  function*(name: string, args: ReadonlyArray<string>, env: Record<string, string> = {}) {
    const output = yield* SubscriptionRef.make("")
    const handle = yield* ChildProcess.make(process.execPath, args, {
      env: { NODE_COMPILE_CACHE: compileCache, ...env },
      extendEnv: true,
      stdin: "pipe",
      stderr: "inherit",
      forceKillAfter: "10 seconds"
    })
    yield* handle.stdout.pipe(
      Stream.decodeText(),
      Stream.splitLines,
      Stream.runForEach((line) =>
        Effect.andThen(Console.log(`  ${name}: ${line}`), SubscriptionRef.update(output, (text) => `${text}${line}\n`))
      ),
      Effect.ignore,
      Effect.forkScoped
    )
    return {
      /** Waits until the process prints output that matches the pattern. */
      wrote: (pattern: RegExp) =>
        SubscriptionRef.changes(output).pipe(
          Stream.map((text) => pattern.exec(text)),
          Stream.filter((match) => match !== null),
          Stream.runHead,
          Effect.map(Option.getOrThrow),
          Effect.timeout("1 minute")
        ),
      /** Ends the process with SIGKILL. */
      kill: handle.kill({ killSignal: "SIGKILL" })
    }
  }
)
