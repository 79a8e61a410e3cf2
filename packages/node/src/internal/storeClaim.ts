/** The numbered stores of one collection. Their number is the most processes that have ever run at the same time. */
import * as Effect from "effect/Effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { tryLock } from "./processLock.ts"

/** All stamps have this many digits, so that one write replaces a stamp. */
const stampLength = 16

/** A stamp is the Unix time of the last write in milliseconds. Unlike the time of a file, it survives a copy. */
const stampOf = (store: string): number =>
  Fs.existsSync(`${store}.written`) ? Number(Fs.readFileSync(`${store}.written`, "utf8")) || 0 : 0

const newestFirst = (folder: string) => {
  Fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
  return Fs.readdirSync(folder)
    .filter((name) => /^\d+$/.test(name))
    .map((name) => ({ number: Number(name), stamp: stampOf(Path.join(folder, name)) }))
    .sort((a, b) => b.stamp - a.stamp || a.number - b.number)
}

const lockFirstFree = Effect.fnUntraced(function*(folder: string, preferred: ReadonlyArray<number>) {
  for (let index = 0;; index++) {
    const store = Path.join(folder, String(preferred[index] ?? index - preferred.length))
    if (yield* tryLock(`${store}.lock`)) return store
  }
})

/** Claims the free store that was written last, or a new one, until the scope closes. */
export const claim = Effect.fnUntraced(function*(folder: string) {
  const stores = yield* Effect.try(() => newestFirst(folder))
  const directory = yield* lockFirstFree(folder, stores.map(({ number }) => number))
  const file = yield* Effect.acquireRelease(
    Effect.try(() => Fs.openSync(`${directory}.written`, Fs.constants.O_WRONLY | Fs.constants.O_CREAT, 0o600)),
    (file) => Effect.sync(() => Fs.closeSync(file))
  )
  const markWritten = Effect.clockWith((clock) => {
    // the clock may have been set back since the last run
    const stamp = Math.max(Math.floor(clock.currentTimeMillisUnsafe()), (stores[0]?.stamp ?? 0) + 1)
    return Effect.ignore(Effect.try(() => Fs.writeSync(file, String(stamp).padStart(stampLength, "0"), 0)))
  })
  return { directory, markWritten }
})
