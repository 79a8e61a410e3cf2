/** Runs examples as processes, for tests. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import type * as PlatformError from "effect/PlatformError"
import { ChildProcess, type ChildProcessSpawner } from "effect/process"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as NodeCrypto from "node:crypto"
import * as NodeFS from "node:fs"
import * as NodeOS from "node:os"
import * as NodePath from "node:path"

export interface Example {
  /** Sends a signal without waiting for its effect. */
  readonly signal: (signal: NodeJS.Signals) => Effect.Effect<void>
  /** Sends SIGINT to the example and its process group, as Ctrl-C does. */
  readonly interrupt: Effect.Effect<void>
  /** Writes a line to standard input. */
  readonly type: (line: string) => Effect.Effect<void, PlatformError.PlatformError>
  /** Waits for the end of the process. Returns its exit status, or a message with the signal that ended it. */
  readonly ended: Effect.Effect<number | string>
  /** The output so far. */
  readonly stdout: Effect.Effect<string>
  readonly stderr: Effect.Effect<string>
  /** Waits until standard output or standard error matches the pattern. */
  readonly wrote: (pattern: RegExp) => Effect.Effect<RegExpExecArray>
  /** Running processes that the example has started, and the example itself. Needs `/proc`. */
  readonly living: Effect.Effect<ReadonlyArray<string>>
}

const marker = "EFFECT_GOSSIP_EXAMPLE"

/** Whether {@link Example.living} works on this system. */
export const canFindProcesses = NodeFS.existsSync("/proc/self/environ")

/** Starts an example. The example is killed when the scope closes, but the processes that it has started are not. */
export const start = (main: string, args: ReadonlyArray<string> = [], env: Record<string, string> = {}) =>
  startCommand(process.execPath, [main, ...args], { env })

/** Like {@link start}, but runs any command, for example another JavaScript runtime. */
export const startCommand = Effect.fnUntraced(function*(
  command: string,
  args: ReadonlyArray<string>,
  options: { readonly cwd?: string; readonly env: Record<string, string> }
): Effect.fn.Return<
  Example,
  PlatformError.PlatformError,
  ChildProcessSpawner.ChildProcessSpawner | FileSystem.FileSystem | Scope.Scope
> {
  const fs = yield* FileSystem.FileSystem
  const mark = NodeCrypto.randomUUID()
  // this directory is removed after the test, because a killed example does not remove its temporary files
  const temporary = yield* fs.makeTempDirectoryScoped()
  const handle = yield* ChildProcess.make(command, args, {
    cwd: options.cwd,
    env: {
      // only the first process has to compile the modules
      NODE_COMPILE_CACHE: NodePath.join(NodeOS.tmpdir(), "effect-gossip-compile-cache"),
      ...options.env,
      [marker]: mark,
      NO_COLOR: "1",
      TMPDIR: temporary
    },
    extendEnv: true,
    stdin: { stream: "pipe", endOnDone: false },
    killSignal: "SIGKILL"
  })
  const stdout = yield* SubscriptionRef.make("")
  const stderr = yield* SubscriptionRef.make("")
  const collect = (stream: typeof handle.stdout, into: typeof stdout) =>
    Stream.runForEach(Stream.decodeText(stream), (text) => SubscriptionRef.update(into, (before) => before + text))
      .pipe(
        Effect.ignore,
        Effect.forkScoped
      )
  const out = yield* collect(handle.stdout, stdout)
  const err = yield* collect(handle.stderr, stderr)

  const isMine = (pid: string) =>
    fs.readFileString(`/proc/${pid}/environ`).pipe(
      Effect.map((text) => text.split("\0").includes(`${marker}=${mark}`)),
      // the process has ended, or belongs to another user
      Effect.orElseSucceed(() => false)
    )

  return {
    signal: (signal) => Effect.sync(() => process.kill(handle.pid, signal)),
    interrupt: Effect.ignore(Effect.try(() => process.kill(-handle.pid, "SIGINT"))),
    type: (line) => Stream.run(Stream.encodeText(Stream.make(`${line}\n`)), handle.stdin),
    ended: Fiber.awaitAll([out, err]).pipe(
      Effect.andThen(Effect.catch(handle.exitCode, ({ message }) => Effect.succeed(message)))
    ),
    stdout: SubscriptionRef.get(stdout),
    stderr: SubscriptionRef.get(stderr),
    wrote: (pattern) =>
      Stream.merge(SubscriptionRef.changes(stdout), SubscriptionRef.changes(stderr)).pipe(
        Stream.map((text) => pattern.exec(text)),
        Stream.filter((match) => match !== null),
        Stream.runHead,
        Effect.map(Option.getOrThrow)
      ),
    living: Effect.flatMap(
      Effect.orDie(fs.readDirectory("/proc")),
      (entries) => Effect.filter(entries.filter((entry) => /^\d+$/.test(entry)), isMine)
    )
  }
})
