/** A rolling deploy without disks must keep all data. The nodes find each other through a real name server. */
import { Console, Effect, FileSystem, Semaphore } from "effect"
import { makeCluster } from "./cluster.ts"
import { type Machine, makeNetwork } from "./machines.ts"
import { key } from "./networks.ts"

/** The duration of the outage of DNS. `joinTimeout` is a third of it, so 90 tests the default of 30 s. */
const outageSeconds = Number(process.env["OUTAGE_SECONDS"] ?? 18)

type Variables = Record<string, string>

/** Starts two old nodes with 100 keys, on a machine whose name server lists the running nodes, ready or not. */
const makeDeploy = Effect.fnUntraced(function*(network: number, old: Variables, largestValue: number) {
  const fs = yield* FileSystem.FileSystem
  const etc = yield* fs.makeTempDirectoryScoped()
  const machine = yield* (yield* makeNetwork(network))(1)
  const hosts = new Map<string, string>()
  let failure: string | undefined
  // Rename the file, so that the name server never reads half of it.
  const publish = Effect.sync(() => failure ?? [...hosts.values()].join(" ")).pipe(
    Effect.flatMap((answer) => fs.writeFileString(`${etc}/next`, answer)),
    Effect.andThen(fs.rename(`${etc}/next`, `${etc}/answer`)),
    (yield* Semaphore.make(1)).withPermit
  )
  yield* publish
  const nameServer = yield* machine.start([`${import.meta.dirname}/nameServer.ts`, `${etc}/answer`], {})
  yield* nameServer.wrote(/listens/)
  yield* fs.writeFileString(`${etc}/resolv.conf`, "nameserver 127.0.0.1\n")
  const mount = `mount --bind ${etc}/resolv.conf /etc/resolv.conf; exec "$@"`
  const startWithDns: Machine["start"] = (args, env) =>
    machine.enter(["unshare", "--mount", "sh", "-ec", mount, "sh", process.execPath, ...args], env)
  const shared = { ...key, GOSSIP_SEEDS: "shop.internal:7946", GOSSIP_JOIN_TIMEOUT: `${outageSeconds / 3} seconds` }
  const cluster = yield* makeCluster(shared, `${import.meta.dirname}/dataNode.ts`)
  let nextHost = 2

  /** Starts a node, and returns what it has when it is ready. */
  const start = Effect.fnUntraced(function*(name: string, env: Variables) {
    const host = `127.0.0.${nextHost++}`
    hosts.set(name, host)
    yield* publish
    yield* cluster.start(name, { ...machine, start: startWithDns }, { env: { ...env, GOSSIP_HOST: host } })
    const [line] = yield* Effect.timeoutOrElse(cluster.node(name).wrote(/ready with .* bytes/), {
      duration: `${outageSeconds + 60} seconds`,
      orElse: () => cluster.failure(`${name} does not become ready`)
    })
    return line
  })

  yield* start("old1", { ...old, FILL: String(largestValue) })
  yield* start("old2", old)
  return {
    cluster,
    /** Makes the name server give this answer, or the addresses again. */
    setFailure: (answer: "SERVFAIL" | undefined) =>
      Effect.suspend(() => {
        failure = answer
        return publish
      }),
    /** Replaces the old nodes one by one. Fails unless each new node, and one that starts afterwards, has all data. */
    run: Effect.fnUntraced(function*(title: string, env: Variables) {
      const lines: Array<string> = []
      for (const number of [1, 2]) {
        lines.push(yield* start(`new${number}`, env))
        yield* cluster.stop(`old${number}`)
        hosts.delete(`old${number}`)
        yield* publish
      }
      lines.push(yield* start("new3", env))
      const expected = `ready with 100 keys and a first value of ${largestValue} bytes`
      if (lines.some((line) => line !== expected)) return yield* cluster.failure([title, ...lines].join("\n"))
      yield* Console.log(`${title}: each new node is ${expected}`)
    })
  }
})

export const dnsOutage = Effect.gen(function*() {
  const { cluster, run, setFailure } = yield* makeDeploy(20, {}, 1)
  yield* setFailure("SERVFAIL")
  yield* Effect.forkScoped(Effect.delay(setFailure(undefined), `${outageSeconds} seconds`))
  yield* run(`a deploy through ${outageSeconds} s of SERVFAIL`, {})
  // On a busy machine, a short outage can end before it has lasted for the `joinTimeout` of the first new node.
  const hasNamedDns = (yield* cluster.node("new1").stdout).includes("DNS fails for shop.internal")
  if (outageSeconds >= 60 && !hasNamedDns) return yield* cluster.failure("new1 has not named DNS as its problem")
})

export const rollback = Effect.gen(function*() {
  const { run } = yield* makeDeploy(21, { MAX_VALUE_SIZE: "500000" }, 300_000)
  yield* run("the rollback of a raised maxValueSize", { MAX_VALUE_SIZE: "100000" })
})
