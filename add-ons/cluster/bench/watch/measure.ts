/** Measures how soon entities answer after a save under `node --watch`. */
import { Effect, FileSystem, Stream } from "effect"
import { ChildProcess } from "effect/process"
import * as Path from "node:path"
import { allHold, type Check, checksTable } from "../../../../lab/src/shared/checks.ts"

const targetMillis = 1000

export const measure = Effect.fnUntraced(function*(saves: number, env: Record<string, string> = {}) {
  const fs = yield* FileSystem.FileSystem
  const main = Path.join(yield* fs.makeTempDirectoryScoped(), "main.mjs")
  const save = fs.writeFileString(main, `import "${new URL("process.ts", import.meta.url)}"`)
  yield* save
  const watcher = yield* ChildProcess.make(process.execPath, ["--watch", main], {
    env: { ...env, GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() },
    extendEnv: true,
    stderr: "inherit"
  })
  const millis = yield* watcher.stdout.pipe(
    Stream.decodeText(),
    Stream.splitLines,
    Stream.flatMap((line) => Stream.fromIterable(line.match(/(?<=answered after )\d+/) ?? [])),
    Stream.mapEffect((time, index) => Effect.as(index < saves ? save : Effect.void, Number(time))),
    Stream.drop(1),
    Stream.take(saves),
    Stream.runCollect
  )
  const checks: ReadonlyArray<Check> = [
    { title: "slowest answer", value: Math.max(...millis), unit: "ms", atMost: targetMillis, note: millis.join(", ") },
    { title: "answered", value: millis.length, unit: "saves", atLeast: saves }
  ]
  return {
    tables: [checksTable("Entities after a save", checks)],
    figures: { millis, targetMillis },
    holds: allHold(checks)
  }
}, Effect.scoped)
