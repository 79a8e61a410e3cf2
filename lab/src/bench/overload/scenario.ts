/**
 * One run of `pnpm bench overload`: `node scenario.ts SCENARIO PROGRAM PROCESSES`. It prints its figures as JSON.
 *
 * Each process runs on its own test host. All of them share one core, except in the scenario `hundred`. Run this file only in a network namespace of
 * its own, because it creates network devices.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Array, Console, Effect, FileSystem, Option, Record, Schedule } from "effect"
import { randomBytes } from "node:crypto"
import { type Machine, makeNetwork } from "../../../../tests/ops/machines.ts"
import type { Child } from "../../../../tests/support/processes.ts"
import { mean, median } from "../../shared/statistics.ts"

export type Scenario = "start" | "deploy" | "ramp" | "hundred"

export interface Figures {
  /**
   * The time until all new processes were ready, and knew all members. In a ramp, it counts from the last start, and until no
   * member is suspected. It is `null` if the time limit came first.
   */
  readonly readySeconds: number | null
  /** The mean CPU time of a new process. */
  readonly cpuSeconds: number
  /** The mean and the maximum number of connections that a new process has opened. */
  readonly connections: number
  readonly maxConnections: number
  /** The number of running processes that some node has declared dead. */
  readonly falseDeaths: number
  /** How often all processes together have logged each kind of warning. */
  readonly warnings: Record<string, number>
  /** Only the scenario `hundred` has these figures, and only if its cluster has formed. */
  readonly quiet?: QuietFigures
}

/** The figures of a cluster that has enough CPU time. */
export interface QuietFigures {
  /** The mean CPU time of an idle process, in milliseconds per second. */
  readonly idleCpu: number
  /** The median time until a message has reached the last process. */
  readonly messageMillis: number
  /** The time from a SIGKILL until the last process has declared the killed one dead. */
  readonly killMillis: number
}

const [scenario, program, count] = process.argv.slice(2) as [Scenario, string, string]
const size = Number(count)

/** The time limit of the measured part. An overloaded cluster may never become ready. */
const timeLimits = { start: "2 minutes", deploy: "2 minutes", ramp: "8 minutes", hundred: "20 minutes" } as const
const timeLimit = timeLimits[scenario]

const idleSeconds = 30
const timedMessages = 9

/** The run goes on for this long after the processes are ready, because a suspicion needs seconds to become a death. */
const settling = "10 seconds"

interface Process {
  readonly name: string
  readonly child: Child
  /** The connections that earlier processes have opened on the same host. */
  readonly earlierConnections: number
  readonly machine: Machine
}

const readFile = (path: string) => FileSystem.FileSystem.use((files) => files.readFileString(path))

/** Returns the last core that this process may use. */
const lastCore = Effect.map(readFile("/proc/self/status"), (text) => /^Cpus_allowed_list:.*?(\d+)$/m.exec(text)![1]!)

/** Returns the number of TCP connections that a host has opened, which Linux counts as `ActiveOpens`. */
const connectionsOf = Effect.fnUntraced(function*(machine: Machine) {
  const lines = (yield* machine.shell("grep ^Tcp: /proc/net/snmp")).split("\n")
  const [names, values] = lines.map((line) => line.split(" "))
  return Number(values![names!.indexOf("ActiveOpens")])
})

const cpuSecondsOf = Effect.fnUntraced(function*({ child }: Process) {
  const [, pid] = yield* child.wrote(/^pid (\d+)\n/m)
  // Fields 14 and 15 are the user time and the system time, in hundredths of a second.
  const fields = (yield* readFile(`/proc/${pid}/stat`)).split(" ")
  return (Number(fields[13]) + Number(fields[14])) / 100
})

/** Returns the kind of a warning, which is its first clause without the names and numbers. */
const kindOf = (warning: string): string => warning.split(/[:,.] /)[0]!.replaceAll(/\S*\d\S*/g, "…")

/** Returns what a process has printed after a word, such as the names and times after "died". */
const printedBy = ({ child }: Process, word: string) =>
  Effect.map(
    child.stdout,
    (output) =>
      output.split("\n").filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1))
  )

/** Waits until all processes at the same time know all members, and suspect none. */
const awaitComplete = (processes: Iterable<Process>) =>
  Effect.forEach(processes, (one) => printedBy(one, "complete")).pipe(
    Effect.repeat({ until: (all) => all.every((lines) => lines.at(-1) === "true"), schedule: Schedule.spaced(500) })
  )

/** Measures an idle cluster, then its messages, and then kills its last process. */
const measureQuiet = Effect.fnUntraced(function*(processes: ReadonlyArray<Process>) {
  const meanCpuSeconds = Effect.map(Effect.forEach(processes, cpuSecondsOf), mean)
  // The start is followed by some seconds of repairs, which do not count as idle time.
  yield* Effect.sleep(`${idleSeconds} seconds`)
  const before = yield* meanCpuSeconds
  yield* Effect.sleep(`${idleSeconds} seconds`)
  const idleCpu = ((yield* meanCpuSeconds) - before) * 1000 / idleSeconds

  const messageTimes: Array<number> = []
  for (let index = 0; index < timedMessages; index++) {
    yield* processes[index % processes.length]!.child.signal("SIGUSR2")
    const delays = yield* Effect.forEach(processes, (one) => printedBy(one, "received")).pipe(
      Effect.delay("1 second"),
      Effect.repeat({ until: (all) => all.every((lines) => lines.length > index) })
    )
    messageTimes.push(Math.max(...delays.map((lines) => Number(lines[index]))))
  }

  const [killed, survivors] = [processes.at(-1)!, processes.slice(0, -1)]
  const killedAt = Date.now()
  yield* killed.child.signal("SIGKILL")
  const timeOfDeath = (one: Process) =>
    Effect.map(printedBy(one, `died ${killed.name}`), (times) => Number(times.at(-1) ?? 0) - killedAt)
  const killTimes = yield* Effect.forEach(survivors, timeOfDeath).pipe(
    Effect.delay("1 second"),
    Effect.repeat({ until: (times) => times.every((time) => time >= 0) })
  )
  const figures: QuietFigures = { idleCpu, messageMillis: median(messageTimes), killMillis: Math.max(...killTimes) }
  return figures
})

const main = Effect.gen(function*() {
  const pinning = scenario === "hundred" ? [] : ["taskset", "--cpu-list", yield* lastCore]
  const machines = yield* Effect.forEach(Array.range(1, size), yield* makeNetwork(0))
  const seeds = machines.slice(0, 3)
  const env = {
    GOSSIP_SEEDS: seeds.map(({ host }) => `${host}:7946`).join(),
    GOSSIP_KEYS: randomBytes(32).toString("base64"),
    FINAL_PROCESSES: count,
    MESSAGES_PER_SECOND: scenario === "deploy" ? "2" : "0"
  }
  const started: Array<Process> = []
  const running = new Set<Process>()
  const falseDeaths = new Set<string>()

  const printed = (word: string) => Effect.map(Effect.forEach(started, (one) => printedBy(one, word)), Array.flatten)

  /** Call this before a process is stopped, because a death is false only as long as its process runs. */
  const noteFalseDeaths = Effect.gen(function*() {
    const died = (yield* printed("died")).map((line) => line.split(" ")[0])
    for (const { name } of running) if (died.includes(name)) falseDeaths.add(name)
  })

  /** Starts a process on each of the hosts at the same time. */
  const launch = Effect.fnUntraced(function*(generation: string, hosts: ReadonlyArray<Machine>) {
    const earlier = yield* Effect.forEach(hosts, connectionsOf)
    const sizes = {
      PROCESSES: String(running.size + hosts.length),
      // The old processes publish only when all of them run, so that their own start does not overload the core.
      PROCESSES_FOR_LOAD: generation === "old" ? count : "1"
    }
    yield* Effect.forEach(
      hosts,
      Effect.fnUntraced(function*(machine, index) {
        const name = `${generation}${machines.indexOf(machine) + 1}`
        const command = [...pinning, process.execPath, program]
        const child = yield* machine.enter(command, { ...env, ...sizes, GOSSIP_NAME: name })
        const added = { name, child, machine, earlierConnections: earlier[index]! }
        started.push(added)
        running.add(added)
      }),
      { concurrency: "unbounded" }
    )
  })

  const awaitReady = Effect.suspend(() => Effect.forEach(running, ({ child }) => child.wrote(/^ready$/m)))

  const start = (generation: string, hosts: ReadonlyArray<Machine>) =>
    Effect.andThen(launch(generation, hosts), awaitReady)

  /** Replaces every fourth process at a time, so that two of the three seeds always run. */
  const deploy = Effect.gen(function*() {
    for (let quarter = 0; quarter < 4; quarter++) {
      const hosts = machines.filter((_, index) => index % 4 === quarter)
      const old = [...running].filter(({ machine }) => hosts.includes(machine))
      yield* noteFalseDeaths
      for (const stopping of old) {
        running.delete(stopping)
        yield* stopping.child.signal("SIGTERM")
      }
      for (const { child } of old) yield* child.ended
      yield* start("new", hosts)
    }
  })

  if (scenario === "deploy") {
    // Start the old processes four at a time, so that the deploy begins with a healthy cluster.
    const groups = Array.chunksOf(machines, 4)
    yield* Effect.timeoutOrElse(Effect.forEach(groups, (hosts) => start("old", hosts)), {
      duration: timeLimit,
      orElse: () => Effect.die(`one core cannot run ${size} processes even before the deploy. Lower --processes`)
    })
  }
  if (scenario === "ramp") {
    const firstStart = performance.now()
    for (const [index, machine] of machines.entries()) {
      yield* Effect.sleep(Math.max(0, firstStart + 1000 * index - performance.now()))
      yield* launch("new", [machine])
    }
  }

  // Each process starts when the one before it is ready, so that a slow machine is not overloaded. Only the seeds
  // start together, because the first one would otherwise wait 30 s for the others.
  const steps = [seeds, ...Array.chunksOf(machines.slice(seeds.length), 1)]
  const startOneByOne = Effect.forEach(steps, (hosts) => start("new", hosts))
  const measured = {
    start: start("new", machines),
    deploy,
    ramp: Effect.andThen(awaitReady, awaitComplete(running)),
    hundred: Effect.andThen(startOneByOne, awaitComplete(running))
  }
  const startedAt = performance.now()
  const ended = yield* Effect.timeoutOption(Effect.asVoid(measured[scenario]), timeLimit)
  const readySeconds = Option.isSome(ended) ? (performance.now() - startedAt) / 1000 : null
  yield* Effect.sleep(settling)

  yield* noteFalseDeaths
  const added = [...running].filter(({ name }) => name.startsWith("new"))
  const connections = yield* Effect.forEach(
    added,
    ({ earlierConnections, machine }) => Effect.map(connectionsOf(machine), (total) => total - earlierConnections)
  )
  const figures: Figures = {
    readySeconds,
    cpuSeconds: mean(yield* Effect.forEach(added, cpuSecondsOf)),
    connections: mean(connections),
    maxConnections: Math.max(...connections),
    falseDeaths: falseDeaths.size,
    warnings: Record.map(Array.groupBy(yield* printed("warning"), kindOf), ({ length }) => length)
  }
  const isQuiet = scenario === "hundred" && Option.isSome(ended)
  const quiet = isQuiet ? yield* Effect.timeout(measureQuiet(added), "5 minutes") : undefined
  yield* Console.log(JSON.stringify({ ...figures, quiet }))
})

main.pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
