/**
 * A cluster of real processes on the loopback interface. The same code drives the programs of both libraries.
 *
 * A process reads its name, its port, its seed and its key from the `GOSSIP_` variables, and how it spreads a
 * message from `SPREAD`. It then reads orders from its standard input, and prints events. Each event ends with its time,
 * in milliseconds since 1970.
 *
 * ```text
 * order           event
 *                 ready PID                      the process reads orders from now on
 *                 joined NAME                    it has learned of a member
 *                 died NAME                      it has declared a member dead
 * publish TEXT    published TEXT                 it is about to publish the message
 *                 received TEXT                  the message has reached its application
 * usage ID        usage ID CPU_MICROS BYTES      its CPU time and its sent bytes so far
 * ```
 */
import { Array, Effect, FileSystem, Option, Scope } from "effect"
import { randomBytes, randomUUID } from "node:crypto"
import { type Child, run, startCommand } from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"

/** The path of a program, followed by its arguments. */
export type Program = readonly [string, ...ReadonlyArray<string>]

/**
 * - `direct`: the origin sends the message to each member. That is our default, and `SendBestEffort` in memberlist.
 * - `gossip`: memberlist gossips with its defaults, and our nodes send as many copies at the same rate.
 * - `rumorMongering`: our nodes use `RumorMongering` with its defaults.
 */
export type Spread = "direct" | "gossip" | "rumorMongering"

export type Cluster = Effect.Success<ReturnType<typeof start>>

interface Process {
  readonly name: string
  readonly child: Child
  readonly pid: number
  readonly startedAt: number
}

/** The size of a message, in bytes. */
export const messageSize = 100

/** A delivery is incomplete if some process lacks the message after this time. */
export const deliveryLimitMillis = 5000

const timeLimit = "2 minutes"

const concurrently = { concurrency: "unbounded" } as const

const now = (): number => performance.timeOrigin + performance.now()

/** Waits for an event that begins with these words, and returns the numbers that follow them. */
const awaitEvent = ({ child, name }: Pick<Process, "child" | "name">, words: string) =>
  child.wrote(new RegExp(`^${words} (.*)\n`, "m")).pipe(
    Effect.map((match) => match[1]!.split(" ").map(Number)),
    Effect.timeoutOrElse({
      duration: timeLimit,
      orElse: () => Effect.die(new Error(`the process ${name} has not reported "${words}" within ${timeLimit}`))
    })
  )

/** Waits until all of these processes have reported an event, and returns the latest time. */
const awaitAll = (processes: ReadonlyArray<Process>, words: string) =>
  Effect.map(
    Effect.forEach(processes, (each) => awaitEvent(each, words), concurrently),
    (times) => Math.max(...times.flat())
  )

/** Returns the resident memory of a process, in bytes. */
const memoryOf = Effect.fnUntraced(function*({ pid }: Process) {
  const fs = yield* FileSystem.FileSystem
  const kibibytes = process.platform === "linux"
    ? /^VmRSS:\s*(\d+)/m.exec(yield* fs.readFileString(`/proc/${pid}/status`))![1]
    : yield* run("ps", ["-o", "rss=", "-p", String(pid)])
  return 1024 * Number(kibibytes)
})

const usageOf = Effect.fnUntraced(function*(member: Process) {
  const order = `usage ${randomUUID()}`
  yield* member.child.type(order)
  const [cpuMicros, bytes, at] = yield* awaitEvent(member, order)
  return { cpuMicros: cpuMicros!, bytes: bytes!, at: at! }
})

/** Starts the processes of a new cluster. They are killed when the scope closes, even if they are frozen. */
export const start = Effect.fnUntraced(function*([command, ...args]: Program, size: number, spread: Spread = "direct") {
  // Processes that `add` starts must not end before the finalizers that the caller registers after this function.
  const scope = yield* Scope.fork(yield* Effect.scope)
  const key = randomBytes(32).toString("base64")
  const seedPort = yield* freePort
  const started: Array<Process> = []
  /** The time at which each process was killed or frozen, by its name. */
  const stoppedAt = new Map<string, number>()
  let published = 0
  const running = () => started.filter(({ name }) => !stoppedAt.has(name))

  const startProcess = Effect.fnUntraced(function*(index: number, compileCache?: string) {
    const name = `node-${index + 1}`
    const env = {
      GOSSIP_NAME: name,
      GOSSIP_PORT: String(index === 0 ? seedPort : yield* freePort),
      GOSSIP_SEEDS: `127.0.0.1:${seedPort}`,
      GOSSIP_KEYS: key,
      SPREAD: spread,
      PROCESSES: String(size),
      // This cache is not a default of Node.js, so only one row has it.
      NODE_COMPILE_CACHE: compileCache
    }
    const startedAt = now()
    const child = yield* Scope.provide(startCommand(command, args, { env }), scope)
    const [pid] = yield* awaitEvent({ name, child }, "ready")
    const added: Process = { name, child, pid: pid!, startedAt }
    started.push(added)
    return added
  })

  const othersThan = (member: Process) => running().filter((other) => other !== member)

  yield* startProcess(0)
  yield* Effect.forEach(Array.range(1, size - 1), (index) => startProcess(index), { concurrency: 2 })

  return {
    /** Waits until each process knows all others. */
    awaitMembers: Effect.suspend(() =>
      Effect.forEach(running(), (member) => awaitAll(othersThan(member), `joined ${member.name}`), { discard: true })
    ),

    /** The CPU time and the sent bytes of each running process since its start, and the time of the reading. */
    usage: Effect.suspend(() => Effect.forEach(running(), usageOf, concurrently)),

    /** The resident memory of each running process, in bytes. */
    memory: Effect.suspend(() => Effect.forEach(running(), memoryOf)),

    /** Lets the next process publish. Returns the milliseconds until all others have the message, if they get it. */
    publish: Effect.gen(function*() {
      // The text is random, because memberlist compresses its datagrams.
      const text = randomBytes(messageSize).toString("base64url").slice(0, messageSize)
      const origin = running()[published % running().length]!
      published++
      yield* origin.child.type(`publish ${text}`)
      // The events carry their own times. Search for them later, so that the search takes no CPU time from the delivery.
      yield* Effect.sleep("50 millis")
      const publishedAt = yield* awaitAll([origin], `published ${text}`)
      const receivedAt = yield* Effect.timeoutOption(
        awaitAll(othersThan(origin), `received ${text}`),
        deliveryLimitMillis
      )
      return Option.map(receivedAt, (time) => time - publishedAt)
    }),

    /** Starts a further process. Returns the milliseconds until all others know it, and its CPU time until then. */
    add: Effect.fnUntraced(function*(compileCache?: string) {
      const added = yield* startProcess(started.length, compileCache)
      const millis = (yield* awaitAll(othersThan(added), `joined ${added.name}`)) - added.startedAt
      return { millis, cpuMillis: (yield* usageOf(added)).cpuMicros / 1000 }
    }),

    /** Kills or freezes the oldest process except the seed. Returns the milliseconds until all have declared it dead. */
    stop: Effect.fnUntraced(function*(signal: "SIGKILL" | "SIGSTOP") {
      const { child, name } = running()[1]!
      const signalledAt = now()
      stoppedAt.set(name, signalledAt)
      yield* child.signal(signal)
      const diedAt = yield* awaitAll(running(), `died ${name}`)
      if (signal === "SIGSTOP") yield* child.signal("SIGKILL")
      return diedAt - signalledAt
    }),

    /** The number of processes that some other process has declared dead while they were running. */
    falseDeaths: Effect.gen(function*() {
      const outputs = yield* Effect.forEach(started, ({ child }) => child.stdout)
      const deaths = outputs.flatMap((output) => [...output.matchAll(/^died (\S+) (\S+)\n/gm)])
      const early = deaths.filter(([, name, at]) => Number(at) < (stoppedAt.get(name!) ?? Infinity))
      return new Set(early.map(([, name]) => name)).size
    })
  }
})
