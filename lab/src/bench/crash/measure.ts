/** `pnpm bench crash`: the time from `kill -9` of one of five processes until the four others list it as dead. */
import { Array, Console, Effect, Random } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { startWorker } from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import * as Builds from "../builds.ts"
import type { Order } from "./process.ts"

const processes = 5

/** Upper bound for the median, relative to the median before. */
const target = 0.2

/** Starts a new cluster, kills its last process, and returns the time in milliseconds. */
export const killOne = Effect.fnUntraced(function*(program: string, size = processes) {
  const port = String(yield* freePort)
  const env = {
    SETUP: "crash",
    GOSSIP_KEYS: randomBytes(32).toString("base64"),
    GOSSIP_HOST: "127.0.0.1",
    GOSSIP_SEEDS: `127.0.0.1:${port}`
  }
  const start = (index: number) =>
    startWorker<Order, { readonly pid: number }>(program, {
      ...env,
      ROLE: `process ${index}`,
      GOSSIP_PORT: index === 0 ? port : "0"
    })
  const concurrency = "unbounded"
  const workers = [yield* start(0), ...yield* Effect.forEach(Array.range(1, size - 1), start, { concurrency })]
  const reports = yield* Effect.forEach(workers, (ask) => ask({ Alive: size }), { concurrency })
  // let the start end, and kill at a random point of the probe interval
  yield* Effect.sleep(yield* Random.nextIntBetween(3000, 4000))
  const killedAt = performance.now()
  process.kill(reports.at(-1)!.pid, "SIGKILL")
  yield* Effect.forEach(workers.slice(0, -1), (ask) => ask({ Dead: 1 }), { concurrency })
  return Math.round(performance.now() - killedAt)
}, Effect.scoped)

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

export const measure = Effect.fnUntraced(function*(rounds: number) {
  const source = Path.join(import.meta.dirname, "process.ts")
  const programs = {
    before: yield* (yield* Builds.ofCommit(Builds.before)).program(source),
    now: yield* (yield* Builds.ofWorkingTree).program(source)
  }
  const millis = { before: [] as Array<number>, now: [] as Array<number> }
  for (let round = 1; round <= rounds; round++) {
    for (const build of ["before", "now"] as const) millis[build].push(yield* killOne(programs[build]))
    yield* Console.log(`round ${round}: ${millis.before.at(-1)} ms before, ${millis.now.at(-1)} ms now`)
  }
  const [beforeMs, nowMs] = [median(millis.before), median(millis.now)]
  const ratio = Number((nowMs / beforeMs).toFixed(3))
  return { processes, millis, beforeMs, nowMs, ratio, target, holds: nowMs <= target * beforeMs }
}, Effect.scoped)
