/** Claims the numbered stores in the folder of one collection. */
import * as Effect from "effect/Effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import * as ProcessLock from "./processLock.ts"

/** A claim takes about a millisecond. After this many milliseconds, a process stops waiting for that of another one. */
const maxTurnWait = 1000

const writtenAt = (store: string): number => {
  const files = Fs.readdirSync(store).filter((name) => /\.(log|snapshot)$/.test(name))
  return Math.max(0, ...files.map((name) => Fs.statSync(Path.join(store, name)).mtimeMs))
}

/** The stores that this process has locked. */
class Claims {
  readonly #locks = new Map<string, ProcessLock.Lock>()
  readonly #tryLock: ProcessLock.TryLock

  constructor(tryLock: ProcessLock.TryLock) {
    this.#tryLock = tryLock
  }

  /** Takes all free stores, or else a new one. Returns them, the one that was written last first. */
  takeFree(folder: string): ReadonlyArray<string> {
    Fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
    // without turns, processes that start together would divide the stores, and none would merge them
    const turn = this.#tryLock(Path.join(folder, "turn.lock"), maxTurnWait)
    try {
      for (const name of Fs.readdirSync(folder)) if (/^\d+$/.test(name)) this.#take(Path.join(folder, name))
      for (let number = 0; this.#locks.size === 0; number++) this.#take(Path.join(folder, String(number)))
    } finally {
      turn?.close()
    }
    return [...this.#locks.keys()].sort((a, b) => writtenAt(b) - writtenAt(a))
  }

  #take(store: string): void {
    const lock = this.#tryLock(`${store}.lock`)
    if (lock === undefined) return
    this.#locks.set(store, lock)
    Fs.mkdirSync(store, { recursive: true, mode: 0o700 })
  }

  release(stores: Iterable<string> = this.#locks.keys()): void {
    for (const store of stores) {
      this.#locks.get(store)?.close()
      this.#locks.delete(store)
    }
  }
}

/** Claims the free store that was written last until the scope closes, and the other free ones until `releaseSpares`. */
export const claim = Effect.fnUntraced(function*(folder: string) {
  const claims = new Claims(yield* ProcessLock.load)
  yield* Effect.addFinalizer(() => Effect.sync(() => claims.release()))
  const [own, ...spares] = yield* Effect.try(() => claims.takeFree(folder))
  return { own: own!, spares, releaseSpares: Effect.sync(() => claims.release(spares)) }
})

/** Deletes a claimed store. It gets another name first, so that a crash leaves no half of a store. */
export const remove = (store: string) =>
  Effect.try(() => {
    const aside = `${store}.merged`
    Fs.rmSync(aside, { recursive: true, force: true })
    Fs.renameSync(store, aside)
    Fs.rmSync(aside, { recursive: true })
  })
