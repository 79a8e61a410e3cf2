/**
 * A lock file, which prevents a second process from opening the same files.
 *
 * A process that crashes leaves its lock file behind. So a new process that finds the file must decide whether the
 * holder is still running. There are two ways:
 *
 * - The file contains the pid and the start time of the holder, and the new process looks for them in `/proc`. The
 *   start time distinguishes processes that have the same pid.
 * - That check is impossible if the holder runs in another container or on another computer, or if the system has no
 *   `/proc`. The new process then watches the file (`lockWatcher.ts`). A running holder touches the file
 *   regularly, so a file that does not change is stale, and the new process replaces it.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import type { PlatformError } from "effect/PlatformError"
import * as Random from "effect/Random"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import { toUtf8 } from "../../../internal/encoding/bytes.ts"
import { failInUse, isFull } from "./failures.ts"
import { type LockWatcher, staleAfter, touchInterval } from "./lockWatcher.ts"
import { fileMode } from "./permissions.ts"

/**
 * Maximum number of attempts to take the lock. Several attempts are necessary if other processes try to take the lock
 * at the same time.
 */
const maxAttempts = 8

interface Process {
  /** Identifies the system boot and the process namespace in which `pid` is valid. */
  readonly system: string
  readonly pid: string
  readonly start: string
}

/**
 * Ids of the locks that this process holds. Several nodes can run in one process, and `/proc` does not show whether the
 * node that wrote a lock file has stopped.
 */
const held = new Set<string>()

/** Cached information about this process from `/proc`, indexed by the `FileSystem` that read it. */
const selves = new WeakMap<FileSystem.FileSystem, Option.Option<Process>>()

type LockState =
  | { readonly _tag: "NotAcquired" }
  /** The disk was full when this process created the file, so the file is empty. */
  | { readonly _tag: "HeldWithoutContent" }
  | { readonly _tag: "Held"; readonly content: string }

const isOwnFile = (state: LockState, found: string): boolean =>
  state._tag === "Held" ? found === state.content : state._tag === "HeldWithoutContent" && found === ""

/** Reads the lines of a lock file. The last three are absent if the holder has no `/proc`. */
const parseLockFile = (content: string) => {
  const [id = "", inode, system, pid, start] = content.split("\n")
  return { id, inode, system, pid, start }
}

export interface FileLock {
  /** Takes the lock if this process does not have it yet. Fails with `Busy` if another process holds it. */
  readonly acquire: Effect.Effect<void, PlatformError>
  /** Like `acquire`, but does nothing if the lock was checked a short time ago. */
  readonly confirm: Effect.Effect<void, PlatformError>
}

/** Creates a lock. When the scope closes, the lock is released. */
export const make = Effect.fnUntraced(
  function*(
    fs: FileSystem.FileSystem,
    path: string,
    watcher: LockWatcher["Service"]
  ): Effect.fn.Return<FileLock, never, Scope.Scope> {
    const id = `${yield* Clock.currentTimeMillis} ${yield* Random.next}`
    const self = selves.get(fs) ?? (yield* Effect.option(processOf(fs, "self")))
    selves.set(fs, self)
    const holder = Option.match(self, { onNone: () => [], onSome: ({ pid, start, system }) => [system, pid, start] })
    let state: LockState = { _tag: "NotAcquired" }
    let confirmedAt = -Infinity
    const recordConfirmation = Effect.map(Clock.currentTimeMillis, (now) => {
      confirmedAt = now
    })

    const read = Effect.map(Effect.option(fs.readFileString(path)), Option.getOrUndefined)
    const isOwn = Effect.map(read, (found) => found !== undefined && isOwnFile(state, found))
    const info = Effect.map(Effect.option(fs.stat(path)), Option.getOrUndefined)

    // Do not interrupt this step. An empty lock file could otherwise remain, and the next start would wait until it is stale.
    const create = Effect.scoped(Effect.gen(function*() {
      const file = yield* fs.open(path, { flag: "wx", mode: fileMode })
      const content = [id, inodeOf(yield* file.stat), ...holder].join("\n")
      yield* file.writeAll(toUtf8(content))
      state = { _tag: "Held", content }
    })).pipe(Effect.uninterruptible)

    /** Whether the process that holds the lock still runs. Undefined if `/proc` cannot tell. */
    const isAlive = Effect.fnUntraced(function*(found: string) {
      const { id: other, inode, pid, start, system } = parseLockFile(found)
      // The lock file contains its own inode number. If the numbers differ, the file was copied together with its
      // directory, and the holder has locked only the original.
      if (inode !== undefined && inode !== inodeOf(yield* info)) return false
      if (Option.isNone(self) || system !== self.value.system || pid === undefined) return undefined
      if (pid === self.value.pid && start === self.value.start) return held.has(other)
      const running = yield* Effect.option(processOf(fs, pid))
      return Option.isSome(running) && running.value.start === start
    })

    /**
     * Removes a stale lock file. Another process may have replaced the file with its own lock in the meantime. So the
     * function first renames the file, and puts it back if it no longer has the stale content.
     */
    const remove = (stale: string) =>
      Effect.gen(function*() {
        const aside = `${path}.${id}`
        yield* fs.rename(path, aside)
        const moved = yield* fs.readFileString(aside)
        if (moved !== stale) yield* Effect.ignore(fs.link(aside, path))
        yield* fs.remove(aside)
      }).pipe(Effect.ignore)

    const inUse = (pid: string | undefined) =>
      failInUse("open", path, pid === undefined ? "another process holds the lock" : `process ${pid} holds the lock`)

    const take = Effect.gen(function*() {
      for (let attempt = 0; attempt < maxAttempts; attempt++) {
        const created = yield* Effect.result(create)
        if (created._tag === "Success") return
        // The disk is full, so the file may exist without content. This process can still touch the file to show that
        // the lock is held.
        if (isFull(created.failure)) {
          state = { _tag: "HeldWithoutContent" }
          return
        }
        if (created.failure.reason._tag !== "AlreadyExists") return yield* Effect.fail(created.failure)
        const found = yield* read
        if (found === undefined) continue
        const isOwnEmptyFile = found === "" && state._tag === "HeldWithoutContent"
        if (isOwnEmptyFile) {
          yield* remove(found)
          continue
        }
        const isAlreadyHeld = isOwnFile(state, found) && parseLockFile(found).inode === inodeOf(yield* info)
        if (isAlreadyHeld) return
        const isHolderRunning = (yield* isAlive(found)) ?? (yield* watcher.isTouched(path))
        if (isHolderRunning) return yield* inUse(parseLockFile(found).pid)
        yield* remove(found)
      }
      return yield* inUse(undefined)
    })
    const acquire = Effect.andThen(take, recordConfirmation)
    const confirm = Effect.flatMap(
      Clock.currentTimeMillis,
      (now) => Math.abs(now - confirmedAt) < staleAfter / 2 ? Effect.void : acquire
    )

    const touch = Effect.gen(function*() {
      if (!(yield* isOwn)) return
      // try to write the lock file again, because the disk may have space now
      if (state._tag === "HeldWithoutContent") yield* acquire
      const now = (yield* Clock.currentTimeMillis) / 1000
      yield* fs.utimes(path, now, now)
      yield* recordConfirmation
    }).pipe(Effect.ignore)

    yield* Effect.acquireRelease(
      Effect.sync(() => held.add(id)),
      () =>
        Effect.andThen(
          Effect.when(Effect.ignore(fs.remove(path)), isOwn),
          Effect.sync(() => held.delete(id))
        )
    )
    yield* Effect.forkScoped(Effect.repeat(touch, Schedule.spaced(touchInterval)))
    return { acquire, confirm }
  }
)

const inodeOf = (info: FileSystem.File.Info | undefined): string =>
  info === undefined || Option.isNone(info.ino) ? "" : String(info.ino.value)

/** The start time is field 22 of `/proc/<pid>/stat`. This index counts from field 4, which follows the state. */
const startTimeIndex = 18

/** Finds a running process in `/proc`. */
const processOf = Effect.fnUntraced(function*(fs: FileSystem.FileSystem, name: string) {
  const boot = yield* fs.readFileString("/proc/sys/kernel/random/boot_id")
  const namespace = yield* fs.readLink("/proc/self/ns/pid")
  const stat = yield* fs.readFileString(`/proc/${name}/stat`)
  // the name of the program is in parentheses and may contain any character
  const [state, ...fields] = stat.slice(stat.lastIndexOf(")") + 2).split(" ")
  // a killed process remains as a zombie until its parent reads the exit code
  if (state === "Z" || state === "X") return yield* Effect.fail("ended")
  return {
    system: `${boot.trim()} ${namespace}`,
    pid: stat.split(" ")[0]!,
    start: fields[startTimeIndex]!
  } satisfies Process
})
