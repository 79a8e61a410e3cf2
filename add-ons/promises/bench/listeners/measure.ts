/**
 * Measures the heap of a listener in the built packages, and in node-redis. Each kind of listener runs in a process of its
 * own, whose heap is limited. The figures include the handler of the application, and with Effect its scope.
 */
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import * as Builds from "../../../../lab/src/shared/builds.ts"
import { allHold, type Check, checksTable, progress } from "../../../../lab/src/shared/checks.ts"
import { format } from "../../../../lab/src/shared/statistics.ts"
import { run } from "../../../../tests/support/processes.ts"
import { startRedis } from "../../../../tests/support/servers/redis.ts"
import { bundleLibrary } from "../../scripts/bundle.ts"
import type { Heap } from "./workload.ts"

const listeners = 100_000
const heapMb = 512

interface Row {
  readonly title: string
  readonly file: string
  readonly kind: "channel" | "map" | "presence"
  /** The target, in bytes for each listener. */
  readonly atMost?: number
}

const rows: Record<string, Row> = {
  effectChannel: { title: "channel, with Effect", file: "withEffect.ts", kind: "channel", atMost: 2500 },
  promisesChannel: { title: "channel, with promises", file: "withPromises.ts", kind: "channel", atMost: 3000 },
  redisChannel: { title: "channel of node-redis", file: "withRedis.ts", kind: "channel" },
  effectMap: { title: "map, with Effect", file: "withEffect.ts", kind: "map", atMost: 3000 },
  promisesMap: { title: "map, with promises", file: "withPromises.ts", kind: "map", atMost: 4000 },
  effectPresence: { title: "presence, with Effect", file: "withEffect.ts", kind: "presence", atMost: 3000 }
}

/** The result of a process that has run out of memory. `NaN` misses each target. */
const exhausted: Heap = { idle: NaN, used: NaN }

const measureRow = Effect.fnUntraced(function*(build: Builds.Build, redisUrl: string, { file, kind }: Row) {
  const program = yield* build.program(Path.join(import.meta.dirname, file))
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped({ prefix: "listeners-" })
  const args = ["--expose-gc", `--max-old-space-size=${heapMb}`, program, kind, String(listeners)]
  return yield* run(process.execPath, args, { env: { GOSSIP_LOCAL_DIRECTORY: folder, REDIS_URL: redisUrl } }).pipe(
    Effect.map((output): Heap => JSON.parse(output.trim().split("\n").at(-1)!)),
    Effect.catchIf(({ message }) => message.includes("heap out of memory"), () => Effect.succeed(exhausted)),
    Effect.timeout("10 minutes")
  )
}, Effect.scoped)

export const measure = Effect.gen(function*() {
  const build = yield* Builds.ofWorkingTree
  const installed = Path.join(build.folder, "node_modules/@effect-gossip/promises")
  yield* Effect.promise(() => bundleLibrary(Path.join(installed, "dist")))
  Builds.writeManifest(Path.join(import.meta.dirname, "../.."), installed)
  const redis = yield* startRedis

  const bytes: Record<string, Heap & { readonly target: number | undefined }> = {}
  const checks: Array<Check> = []
  for (const [name, row] of Object.entries(rows)) {
    yield* progress(row.title)
    const { idle, used } = yield* measureRow(build, redis.url, row)
    bytes[name] = { idle, used, target: row.atMost }
    const note = Number.isNaN(idle) ? "out of memory" : `${format(idle)} B before the first event`
    checks.push({ title: row.title, value: Math.max(idle, used), unit: "B", atMost: row.atMost, note })
  }

  const fitsInHeap = checks.every(({ value }) => !Number.isNaN(value))
  checks.push({
    title: `listeners of each kind that get an event, in a heap of ${heapMb} MB`,
    value: fitsInHeap ? listeners : NaN,
    unit: "listeners",
    atLeast: listeners
  })
  return {
    tables: [checksTable("The heap of one listener", checks)],
    figures: { listeners, heapMb, fitsInHeap, bytes },
    holds: allHold(checks)
  }
}).pipe(Effect.scoped)
