/** Runs child processes for tests, benchmarks and scripts. */
import { Effect, Fiber, FileSystem, Schema, Stream, SubscriptionRef } from "effect"
import { ChildProcess } from "effect/process"
import { fork, spawnSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import { existsSync } from "node:fs"
import { tmpdir } from "node:os"
import * as Path from "node:path"

export const root = Path.join(import.meta.dirname, "../..")

/**
 * The `PATH` without the folders that npm and pnpm add when they run a script. With these folders, npm could start the
 * Node.js in `node_modules`, and would then not find its own configuration.
 */
export const terminalPath = (process.env["PATH"] ?? "")
  .split(Path.delimiter)
  .filter((folder) => !folder.includes("node_modules"))
  .join(Path.delimiter)

export interface Options {
  /** Default: the root of the repository. */
  readonly cwd?: string
  /** Variables in addition to those of this process. `undefined` removes a variable. */
  readonly env?: Record<string, string | undefined>
}

/** A program has failed, or has ended too early. The message contains its output. */
export class CommandFailed extends Schema.TaggedError<CommandFailed>()("CommandFailed", {
  command: Schema.String,
  output: Schema.String
}) {
  override get message() {
    return `\`${this.command}\` failed:\n${this.output}`
  }
}

const spawn = Effect.fnUntraced(function*(
  command: string,
  args: ReadonlyArray<string>,
  { cwd = root, env, stdin }: Options & Pick<ChildProcess.CommandOptions, "stdin">
) {
  const handle = yield* ChildProcess.make(command, args, {
    cwd,
    env: { ...env, NO_COLOR: "1" },
    extendEnv: true,
    stdin,
    killSignal: "SIGKILL"
  })
  const written = yield* SubscriptionRef.make({ stdout: "", stderr: "", isComplete: false })
  const collect = (name: "stdout" | "stderr") =>
    Stream.decodeText(handle[name]).pipe(
      Stream.runForEach((text) => SubscriptionRef.update(written, (all) => ({ ...all, [name]: all[name] + text }))),
      Effect.ignore
    )
  const collecting = yield* Effect.all([collect("stdout"), collect("stderr")], { concurrency: 2 }).pipe(
    Effect.andThen(SubscriptionRef.update(written, (all) => ({ ...all, isComplete: true }))),
    Effect.forkScoped
  )
  const current = SubscriptionRef.get(written)
  const output = Effect.map(current, ({ stderr, stdout }) => stdout + stderr)
  const ended = Effect.andThen(
    Fiber.await(collecting),
    Effect.catch(handle.exitCode, ({ message }) => Effect.succeed(message))
  )
  const failure = Effect.flatMap(
    Effect.andThen(ended, output),
    (text) => Effect.fail(new CommandFailed({ command: [command, ...args].join(" "), output: text.trim() }))
  )

  return {
    /** Sends a signal without waiting for its effect. */
    signal: (signal: NodeJS.Signals) => Effect.sync(() => void process.kill(handle.pid, signal)),
    /** Sends SIGINT to the process group, as Ctrl-C does. */
    interrupt: Effect.ignore(Effect.try(() => process.kill(-handle.pid, "SIGINT"))),
    /** Writes a line to standard input. */
    type: (line: string) => Stream.run(Stream.encodeText(Stream.make(`${line}\n`)), handle.stdin),
    /** Waits for the end of the process. Returns its exit status, or a message with the signal that ended it. */
    ended: ended as Effect.Effect<number | string>,
    /** Waits for the end of the process, and then fails with its output. */
    failure,
    stdout: Effect.map(current, ({ stdout }) => stdout),
    stderr: Effect.map(current, ({ stderr }) => stderr),
    /** Standard output so far, followed by standard error. */
    output,
    /** Waits until standard output or standard error matches. Dies with the output if the process ends first. */
    wrote: (pattern: RegExp): Effect.Effect<RegExpExecArray> =>
      SubscriptionRef.changes(written).pipe(
        Stream.takeUntil(({ isComplete }) => isComplete),
        Stream.map(({ stderr, stdout }) => pattern.exec(stdout) ?? pattern.exec(stderr)),
        Stream.filter((match) => match !== null),
        Stream.runHead,
        Effect.flatMap((match) => match._tag === "Some" ? Effect.succeed(match.value) : Effect.orDie(failure))
      )
  }
})

/** Runs a program to its end, with the {@link terminalPath}. Returns its standard output, or fails unless it succeeds. */
export const run = Effect.fnUntraced(function*(command: string, args: ReadonlyArray<string>, options: Options = {}) {
  const child = yield* spawn(command, args, {
    ...options,
    env: { PATH: terminalPath, ...options.env },
    stdin: "ignore"
  })
  return yield* (yield* child.ended) === 0 ? child.stdout : child.failure
}, Effect.scoped)

/** Runs a program to its end, for code without Effect. The caller checks the exit `status`. */
export const runSync = (command: string, args: ReadonlyArray<string>, { cwd = root, env }: Options = {}) => {
  const { error, pid, status, stderr, stdout } = spawnSync(command, args, {
    cwd,
    env: { ...process.env, ...env, NO_COLOR: "1" },
    encoding: "utf8"
  })
  if (error !== undefined) throw error
  return { pid, status, stdout, stderr, output: stdout + stderr }
}

/** Whether the {@link terminalPath} contains a program. */
export const isInstalled = (program: string): boolean =>
  terminalPath.split(Path.delimiter).some((folder) => existsSync(Path.join(folder, program)))

/** The folder for `NODE_COMPILE_CACHE`. With it, only the first process compiles a module, which halves the time of a start. */
export const compileCache: string = Path.join(tmpdir(), "effect-gossip-compile-cache")

const marker = "EFFECT_GOSSIP_CHILD"

/** Whether `living` of a {@link Child} works on this system. */
export const canFindProcesses = existsSync("/proc/self/environ")

/** Starts a program, and kills it when the scope closes. */
export const startCommand = Effect.fnUntraced(function*(
  command: string,
  args: ReadonlyArray<string>,
  options: Options = {}
) {
  const fs = yield* FileSystem.FileSystem
  const mark = randomUUID()
  const env = {
    NODE_COMPILE_CACHE: compileCache,
    ...options.env,
    [marker]: mark,
    // a killed process does not remove its temporary files
    TMPDIR: yield* fs.makeTempDirectoryScoped()
  }
  const isMine = (pid: string) =>
    fs.readFileString(`/proc/${pid}/environ`).pipe(
      Effect.map((text) => text.split("\0").includes(`${marker}=${mark}`)),
      // the process has ended, or belongs to another user
      Effect.orElseSucceed(() => false)
    )

  return {
    ...yield* spawn(command, args, { ...options, env, stdin: { stream: "pipe", endOnDone: false } }),
    /** The ids of this process and of all that it has started, as far as they still run. */
    living: Effect.flatMap(
      Effect.orDie(fs.readDirectory("/proc")),
      (entries) => Effect.filter(entries.filter((entry) => /^\d+$/.test(entry)), isMine)
    )
  }
})

/** A started process. */
export type Child = Effect.Success<ReturnType<typeof startCommand>>

/** Like {@link startCommand}, for a program on Node.js. */
export const start = (main: string, args: ReadonlyArray<string> = [], env: Record<string, string> = {}) =>
  startCommand(process.execPath, [main, ...args], { env })

/**
 * Starts a program that answers each message of its parent, and waits until it answers an empty order. Returns a function
 * that gives it an order. The program writes its log to standard error, and ends when the scope closes.
 */
export const startWorker = Effect.fnUntraced(
  function*<Order extends object, Report>(file: string, env: Record<string, string> = {}) {
    const child = yield* Effect.acquireRelease(
      Effect.sync(() => fork(file, { env: { ...process.env, ...env }, execArgv: [], stdio: ["ignore", 2, 2, "ipc"] })),
      (child) => Effect.sync(() => child.kill())
    )
    const ask = (order: Partial<Order>) =>
      Effect.callback<Report>((resume) => {
        const fail = () => resume(Effect.die(`${file} with ${JSON.stringify(env)} has ended`))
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
