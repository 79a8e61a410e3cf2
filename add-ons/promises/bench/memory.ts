/**
 * The resident memory of an idle process in a cluster of three, with a subscription, a map, a rate limit and a cron job.
 * `idleWithPromises.ts` and `idleWithEffect.ts` are the same application, written in the two ways.
 */
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import type { Build } from "../../../lab/src/shared/builds.ts"
import type { Check } from "../../../lab/src/shared/checks.ts"
import { format, mean } from "../../../lab/src/shared/statistics.ts"
import { startWorker } from "../../../tests/support/processes.ts"
import type { MemoryReport } from "./memoryReport.ts"
import { processes } from "./orders.ts"

/** Upper bound for the memory with promises, relative to that with Effect. */
const target = 1.1

/** Starts a cluster with local discovery, which has a lease store. */
const startCluster = Effect.fnUntraced(function*(build: Build, file: string) {
  const program = yield* build.program(Path.join(import.meta.dirname, file))
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped({ prefix: "idle-" })
  const start = startWorker<object, MemoryReport>(program, { GOSSIP_LOCAL_DIRECTORY: folder })
  const workers = yield* Effect.replicateEffect(start, processes, { concurrency: "unbounded" })
  return { read: Effect.forEach(workers, (ask) => ask({})) }
})

const meanMb = (reports: ReadonlyArray<MemoryReport>): number => mean(reports.map(({ bytes }) => bytes)) / 1e6

/** Both clusters idle at the same time, because they hardly compete for the CPU. */
export const measure = Effect.fnUntraced(function*(build: Build, idleSeconds: number) {
  const withEffect = yield* startCluster(build, "idleWithEffect.ts")
  const withPromises = yield* startCluster(build, "idleWithPromises.ts")
  yield* Effect.sleep(1000 * idleSeconds)
  const effectMb = meanMb(yield* withEffect.read)
  const promisesMb = meanMb(yield* withPromises.read)
  const ratio = promisesMb / effectMb
  const checks: ReadonlyArray<Check> = [
    {
      title: "memory of an idle process",
      value: ratio,
      unit: "× Effect",
      atMost: target,
      note: `${format(promisesMb)} against ${format(effectMb)} MB`
    }
  ]
  return { checks, effectMb, promisesMb, ratio, target }
}, Effect.scoped)
