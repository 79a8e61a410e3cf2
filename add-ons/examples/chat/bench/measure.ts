/**
 * `pnpm add-ons bench soak`: runs the built chat on three processes under load. One process lasts, and the two others are replaced in
 * each of six periods, with new names and empty directories.
 */
import { Array as Arr, Effect, FileSystem, Number as Num, Schedule } from "effect"
import * as Path from "node:path"
import * as Builds from "../../../../lab/src/shared/builds.ts"
import { allHold, type Check, checksTable, progress } from "../../../../lab/src/shared/checks.ts"
import { type Child, start } from "./child.ts"
import type { Load, Sample, Work } from "./orders.ts"

const targets = { messagesPerSecond: 1000, writesPerSecond: 200, longestStallMillis: 250, growth: 1.2 }

const periods = 6
const samplesPerPeriod = 4

/** Each process offers 1% more than its third, because requests that are due at the end are not made. */
const share = 1.01 / 3

/** The keys are fixed. A successor uses other keys than its predecessor, so that it cannot cover up a lost write. */
const loadOf = (slot: number, generation: number): Load => ({
  messages: targets.messagesPerSecond * share,
  lines: 10,
  writes: targets.writesPerSecond * share,
  visits: 1,
  rooms: Arr.makeBy(200, (index) => `room-${slot}-${generation % 2}-${index}`)
})

/** Repeats a count of missing things for up to 5 s, until it is 0. */
const settled = <E>(missing: Effect.Effect<number, E>) =>
  Effect.repeat(missing, { until: (count) => count <= 0, schedule: Schedule.spaced("250 millis"), times: 20 })

/** Counts the keys whose last acknowledged write is missing at one of the processes. */
const countLost = Effect.fnUntraced(function*(children: ReadonlyArray<Child>, { subjects }: Work) {
  const views = yield* Effect.forEach(children, ({ ask }) => ask("view"))
  return Object.keys(subjects).filter((room) => views.some((view) => view.subjects[room] !== subjects[room])).length
}, settled)

const startCluster = Effect.gen(function*() {
  const directory = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const build = yield* Builds.ofWorkingTree
  const children: Array<Child> = []
  const done: Array<Work> = []
  const stalls: Array<number> = []
  let lostWrites = 0

  const add = (slot: number, generation: number) =>
    start(build, `p${slot}.${generation}`, {
      GOSSIP_LOCAL_DIRECTORY: directory,
      GOSSIP_DIRECTORY: Path.join(directory, "data")
    })
  for (const slot of [0, 1, 2]) children.push(yield* add(slot, 0))
  yield* Effect.forEach(children, ({ ask }, slot) => ask("begin", loadOf(slot, 0)))
  const lasting = children[0]!
  const startedAt = performance.now()

  const replace = Effect.fnUntraced(function*(slot: number, generation: number) {
    const old = children[slot]!
    const successor = yield* add(slot, generation)
    children[slot] = successor
    yield* successor.ask("begin", loadOf(slot, generation))
    const work = yield* old.ask("finish")
    done.push(work)
    stalls.push(yield* old.stop)
    lostWrites += yield* countLost(children, work)
  })

  const finish = Effect.gen(function*() {
    const last = yield* Effect.forEach(children, ({ ask }) => ask("finish"), { concurrency: "unbounded" })
    const seconds = (performance.now() - startedAt) / 1000
    const total = (kind: "messages" | "lines" | "writes" | "visits") =>
      Num.sumAll([...done, ...last].map((work) => work[kind]))
    for (const work of last) lostWrites += yield* countLost(children, work)
    const lostMessages = yield* settled(Effect.map(lasting.ask("view"), ({ received }) => total("messages") - received))
    const lostLines = yield* settled(Effect.map(lasting.ask("view"), ({ lines }) => total("lines") - lines))
    const lostVisits = yield* settled(Effect.map(lasting.ask("view"), ({ visits }) => total("visits") - visits))
    for (const { stop } of children.toReversed()) stalls.push(yield* stop)
    return {
      seconds,
      replacements: done.length,
      messagesPerSecond: total("messages") / seconds,
      writesPerSecond: total("writes") / seconds,
      lostMessages,
      lostLines,
      lostWrites,
      lostVisits,
      longestStallMillis: Math.max(...stalls)
    }
  })

  return { lasting, startedAt, replace, finish }
})

/** Compares the last period with the fourth. In a full run, the fourth period is minutes seven and eight. */
const growthOf = (samples: ReadonlyArray<Sample>, figure: keyof Sample): number => {
  const sums = Arr.chunksOf(samples.map((sample) => sample[figure]), samplesPerPeriod).map(Num.sumAll)
  return sums.at(-1)! / sums[3]!
}

export const measure = Effect.fnUntraced(function*(seconds: number) {
  const { finish, lasting, replace, startedAt } = yield* startCluster
  const sleepUntil = (period: number) =>
    Effect.sleep(Math.max(0, startedAt + period / periods * seconds * 1000 - performance.now()))

  // a deploy takes several seconds, so a short run has only one
  const deployPeriods = Arr.range(1, seconds >= 180 ? periods : 1)
  const deploy = Effect.fnUntraced(function*(period: number) {
    // early in the period, so that each period contains one whole deploy
    yield* sleepUntil(period - 0.75)
    for (const slot of [1, 2]) yield* replace(slot, period)
  })
  const takeSample = Effect.fnUntraced(function*(number: number) {
    yield* sleepUntil(number / samplesPerPeriod)
    const { cpu, heap } = yield* lasting.ask("sample")
    const time = ((performance.now() - startedAt) / 1000).toFixed(0)
    yield* progress(`${time.padStart(5)} s   CPU ${(cpu * 100).toFixed(1)}%   live heap ${heap.toFixed(1)} MB`)
    return { cpu, heap }
  })
  const [samples] = yield* Effect.all([
    Effect.forEach(Arr.range(1, periods * samplesPerPeriod), takeSample),
    Effect.forEach(deployPeriods, deploy)
  ], { concurrency: "unbounded" })

  const figures = { ...yield* finish, cpuGrowth: growthOf(samples, "cpu"), heapGrowth: growthOf(samples, "heap") }
  // a negative loss means that something has arrived twice
  const checks: ReadonlyArray<Check> = [
    { title: "messages", value: figures.messagesPerSecond, unit: "per s", atLeast: targets.messagesPerSecond },
    { title: "writes", value: figures.writesPerSecond, unit: "per s", atLeast: targets.writesPerSecond },
    { title: "lost", value: figures.lostMessages, unit: "messages", atLeast: 0, atMost: 0 },
    { title: "lost", value: figures.lostLines, unit: "lines", atLeast: 0, atMost: 0 },
    { title: "lost", value: figures.lostWrites, unit: "writes", atLeast: 0, atMost: 0 },
    { title: "lost", value: figures.lostVisits, unit: "visits", atLeast: 0, atMost: 0 },
    { title: "longest stall", value: figures.longestStallMillis, unit: "ms", atMost: targets.longestStallMillis },
    { title: "growth of the CPU time", value: figures.cpuGrowth, unit: "×", atMost: targets.growth },
    { title: "growth of the heap", value: figures.heapGrowth, unit: "×", atMost: targets.growth }
  ]
  return {
    tables: [checksTable("The chat under load", checks)],
    figures: { ...figures, samples, targets },
    holds: allHold(checks)
  }
}, Effect.scoped)
