/**
 * The schedule of `pnpm test:soak`. `main.ts` starts this file in a new network namespace, with the folder of the installed
 * example and the number of minutes.
 *
 * The run consists of cycles of 20 minutes. The first of the five processes stays for the whole run.
 *
 * ```text
 *  1:00, 3:00 … 17:00   One of the other processes is killed, or replaced by one with an empty disk, in turn.
 *  17:50                The network splits into two and three machines.
 *  19:00                A process on the smaller side is killed, and returns with its disk.
 *  19:30                The network heals.
 *  20:00                The run checks each link at each process, and the deaths in the logs.
 * ```
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Cause, Clock, Console, Effect, Fiber, Schedule } from "effect"
import { OpsFailed } from "../machines.ts"
import { makeFleet } from "./fleet.ts"
import { makeLinks } from "./links.ts"
import { checkDeaths, type Split, timeToHeal } from "./logs.ts"
import * as Report from "./report.ts"
import { type Sample, takeSample } from "./usage.ts"

const [project, minutes] = [process.argv[2]!, Number(process.argv[3])]
const cycleMinutes = Math.min(minutes, 20)
const requestsPerSecond = 50

const program = Effect.gen(function*() {
  const fleet = yield* makeFleet(project)
  const links = makeLinks(fleet.servingUrls)
  const splits: Array<Split> = []
  const problems: Array<string> = []
  const samples: Array<Sample> = []

  const startedAt = yield* Clock.currentTimeMillis
  const elapsedMinutes = Effect.map(Clock.currentTimeMillis, (now) => (now - startedAt) / 60_000)
  const waitUntil = (minute: number) =>
    Effect.flatMap(elapsedMinutes, (elapsed) => Effect.sleep(Math.max(0, minute - elapsed) * 60_000))
  const say = (text: string) =>
    Effect.flatMap(elapsedMinutes, (elapsed) => Console.log(`${elapsed.toFixed(1).padStart(6)} min  ${text}`))

  // Each request has its own fiber, so that a slow answer does not lower the rate. The time of a request follows from its
  // number, so that neither an early nor a late timer changes the rate.
  const load = yield* Effect.forkScoped(Effect.gen(function*() {
    for (let request = 0;; request++) {
      yield* waitUntil(request / requestsPerSecond / 60)
      yield* Effect.forkChild(links.sendRequest)
    }
  }))
  const sample = Effect.gen(function*() {
    samples.push(yield* takeSample(fleet.staying, yield* elapsedMinutes))
  })
  const sampling = yield* Effect.forkScoped(Effect.repeat(sample, Schedule.fixed("30 seconds")))

  let faults = 0
  /** Kills or replaces the next process. Over eight faults, each of the four machines gets both kinds. */
  const nextFault = Effect.gen(function*() {
    const machine = 1 + Math.floor(faults / 2) % 4
    const isKill = faults % 2 === 0
    faults++
    yield* say(yield* isKill ? fleet.killAndRestart(machine) : fleet.replace(machine))
  })

  const split = Effect.fnUntraced(function*(endOfCycle: number) {
    // The staying process is on the smaller side in every second split.
    const side = splits.length % 2 === 0 ? [0, 1] as const : [3, 4] as const
    yield* waitUntil(endOfCycle - 130 / 60)
    const from = yield* Clock.currentTimeMillis
    yield* fleet.split(side)
    yield* say(`split the machines ${side.join(" and ")} from the others`)
    yield* waitUntil(endOfCycle - 1)
    yield* say(yield* fleet.killAndRestart(side[1]))
    yield* waitUntil(endOfCycle - 0.5)
    yield* fleet.heal
    splits.push({ from, until: yield* Clock.currentTimeMillis })
    yield* say("healed the network")
  })

  const check = Effect.gen(function*() {
    const checked = yield* links.check
    const deaths = checkDeaths(yield* fleet.logs, splits)
    problems.push(...checked.problems, ...deaths.problems)
    yield* say(`${checked.summary}. ${deaths.summary}. ${problems.length} problems`)
  })

  const schedule = Effect.gen(function*() {
    for (let start = 0; start < minutes && problems.length === 0; start += cycleMinutes) {
      const end = start + cycleMinutes
      for (let minute = start + 1; minute < end - 1; minute += 2) {
        yield* waitUntil(minute)
        yield* nextFault
      }
      yield* split(end)
      // Count from the end of the split, which is late if the killed process has returned slowly.
      yield* Effect.sleep(timeToHeal)
      yield* check
    }
  })

  // Write the report also if a process crashes, or does not start or stop, because its logs then show why.
  yield* Effect.catchCause(
    Effect.raceFirst(schedule, Fiber.join(sampling)),
    (cause) => Effect.sync(() => problems.push(Cause.pretty(cause)))
  )
  yield* Fiber.interruptAll([load, sampling])
  yield* Report.write({
    minutes,
    samples,
    splits,
    startedAt,
    problems,
    answers: links.answers,
    logs: yield* fleet.logs
  })
  if (problems.length > 0) return yield* new OpsFailed({ message: problems.slice(0, 20).join("\n") })
})

program.pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
