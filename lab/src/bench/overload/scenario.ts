/**
 * One run of `pnpm bench overload`: `node scenario.ts SCENARIO PROGRAM PROCESSES`. It prints its figures as JSON.
 *
 * Each process runs on its own test host, and all of them share one core. Run this file only in a network namespace of
 * its own, because it creates network devices.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Array, Console, Effect, FileSystem, Option, Record } from "effect"
import { randomBytes } from "node:crypto"
import { type Machine, makeNetwork } from "../../../../tests/ops/machines.ts"
import type { Child } from "../../../../tests/support/processes.ts"
import { mean } from "../../shared/statistics.ts"

export type Scenario = "start" | "deploy"

export interface Figures {
  /** The time until all new processes were ready, and knew all members. It is `null` if the time limit came first. */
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
}

const [scenario, program, count] = process.argv.slice(2) as [Scenario, string, string]
const size = Number(count)

/** The time limit for a start, and for a deploy. An overloaded cluster may never become ready. */
const timeLimit = "2 minutes"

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

const main = Effect.gen(function*() {
  const core = yield* lastCore
  const machines = yield* Effect.forEach(Array.range(1, size), yield* makeNetwork(0))
  const env = {
    GOSSIP_SEEDS: machines.slice(0, 3).map(({ host }) => `${host}:7946`).join(),
    GOSSIP_KEYS: randomBytes(32).toString("base64"),
    MESSAGES_PER_SECOND: scenario === "deploy" ? "2" : "0"
  }
  const started: Array<Process> = []
  const running = new Set<Process>()
  const falseDeaths = new Set<string>()

  /** Returns what all processes have printed after a word, such as the names after "died". */
  const printed = (word: string) =>
    Effect.forEach(started, ({ child }) => child.stdout).pipe(
      Effect.map((outputs) => outputs.flatMap((output) => output.split("\n"))),
      Effect.map((lines) => lines.filter((line) => line.startsWith(word)).map((line) => line.slice(word.length + 1)))
    )

  /** Call this before a process is stopped, because a death is false only as long as its process runs. */
  const noteFalseDeaths = Effect.gen(function*() {
    const died = yield* printed("died")
    for (const { name } of running) if (died.includes(name)) falseDeaths.add(name)
  })

  /** Starts a process on each of the hosts at the same time, and waits until all of them are ready. */
  const start = Effect.fnUntraced(function*(generation: string, hosts: ReadonlyArray<Machine>) {
    const earlier = yield* Effect.forEach(hosts, connectionsOf)
    const sizes = {
      PROCESSES: String(running.size + hosts.length),
      // The old processes publish only when all of them run, so that their own start does not overload the core.
      PROCESSES_FOR_LOAD: generation === "old" ? count : "1"
    }
    const children = yield* Effect.forEach(
      hosts,
      Effect.fnUntraced(function*(machine, index) {
        const name = `${generation}${machines.indexOf(machine) + 1}`
        const command = ["taskset", "--cpu-list", core, process.execPath, program]
        const child = yield* machine.enter(command, { ...env, ...sizes, GOSSIP_NAME: name })
        const added = { name, child, machine, earlierConnections: earlier[index]! }
        started.push(added)
        running.add(added)
        return child
      }),
      { concurrency: "unbounded" }
    )
    for (const child of children) yield* child.wrote(/^ready$/m)
  })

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
  const startedAt = performance.now()
  const ended = yield* Effect.timeoutOption(scenario === "deploy" ? deploy : start("new", machines), timeLimit)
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
  yield* Console.log(JSON.stringify(figures))
})

main.pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
