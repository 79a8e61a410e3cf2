/**
 * Watches lock files, to learn whether their holders still run. A running holder touches its file once per
 * `touchInterval`, so a file that has not changed for `staleAfter` is stale (`fileLock.ts`).
 *
 * A killed process leaves one lock file for each collection, and the next process often opens its collections one after
 * another. So when the watcher begins to watch one file, it also notes the modification times of all others. For
 * example, the first of three maps waits for 3.5 s. The other two then open at once, because their files have not changed
 * in those 3.5 s either.
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import * as Path from "effect/Path"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"

/** How often the holder updates the modification time of the lock file, in milliseconds. */
export const touchInterval = 1000

/** A lock file is stale if nobody has touched it for this number of milliseconds. */
export const staleAfter = 3500

/** The time between two checks of a watched file, in milliseconds. */
const checkInterval = 500

/** The name of each lock file ends with this text. */
export const lockSuffix = "@lock"

interface Observation {
  /** The modification time of the file. It comes from the holder's clock, so it does not tell the age of the file. */
  readonly touchedAt: number | undefined
  /** The monotonic time at which the watcher first saw this modification time, in milliseconds. */
  readonly since: number
}

/** Each store has a watcher of its own, unless the caller provides one that several stores share. */
export class LockWatcher extends Context.Service<LockWatcher, {
  /** Returns true as soon as another process touches the file, and false once the file is stale. */
  readonly isTouched: (file: string) => Effect.Effect<boolean>
}>()("@effect-gossip/core/replication/internal/store/lockWatcher") {}

/** Makes a watcher for the lock files in a directory. With `recursive`, it also watches those in subdirectories. */
export const makeLockWatcher = Effect.fnUntraced(
  function*(directory: string, options?: { readonly recursive: boolean }) {
    const fs = yield* FileSystem.FileSystem
    const path = yield* Path.Path
    const now = Effect.map(Clock.Clock, monotonicMillis)
    const observations = new Map<string, Observation>()

    const observe = Effect.fnUntraced(function*(file: string) {
      const info = Option.getOrUndefined(yield* Effect.option(fs.stat(file)))
      const touchedAt = info && Option.getOrUndefined(info.mtime)?.getTime()
      const earlier = observations.get(file)
      if (touchedAt !== undefined && earlier?.touchedAt === touchedAt) return earlier
      const observation: Observation = { touchedAt, since: yield* now }
      observations.set(file, observation)
      return observation
    })

    // A failure can be ignored, because it only makes the next collection wait again.
    const observeAll = Effect.ignore(Effect.gen(function*() {
      for (const name of yield* fs.readDirectory(directory, options)) {
        if (name.endsWith(lockSuffix)) yield* observe(path.join(directory, name))
      }
    }))

    const isTouched = Effect.fnUntraced(function*(file: string) {
      const checkedAt = yield* now
      const { since, touchedAt } = yield* observe(file)
      const unchangedFor = Math.max(0, checkedAt - since)
      if (unchangedFor >= staleAfter) return false
      yield* observeAll
      // Count the pauses instead of reading the clock. Otherwise a sleep of the machine, which also stops the holder,
      // would end the wait.
      for (let waited = unchangedFor; waited < staleAfter; waited += checkInterval) {
        yield* Effect.sleep(checkInterval)
        if ((yield* observe(file)).touchedAt !== touchedAt) return true
      }
      return false
    })

    return LockWatcher.of({ isTouched })
  }
)
