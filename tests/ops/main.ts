/**
 * `pnpm test:ops`: breaks clusters of real processes in twelve ways. Each time, `effect-gossip doctor` must name the node
 * and the cause, and nothing else. It must report nothing about a healthy cluster, also during a deploy.
 *
 * The script of this name in `package.json` runs this file in a new network namespace. Arguments choose among the parts.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem } from "effect"
import { randomBytes } from "node:crypto"
import { type Launch, makeCluster } from "./cluster.ts"
import { makeNetwork } from "./machines.ts"
import { platforms } from "./networks.ts"

const newKey = () => randomBytes(32).toString("base64")

const newLeaseFile = FileSystem.FileSystem.use((files) =>
  Effect.map(files.makeTempDirectoryScoped({ prefix: "ops-" }), (directory) => `${directory}/leases.sqlite`)
)

/** Processes with local discovery and a lease store, which a deploy replaces under new names. */
const deploy = Effect.gen(function*() {
  const machine = yield* (yield* makeNetwork(0))(1)
  const cluster = yield* makeCluster({})
  yield* Effect.forEach(["old1", "old2", "old3"], (name) => cluster.start(name, machine), { concurrency: 3 })
  yield* cluster.expectRecovery("a healthy cluster")
  for (const number of [1, 2, 3]) {
    yield* cluster.start(`new${number}`, machine)
    yield* Effect.all([cluster.stop(`old${number}`), cluster.assertNoProblem("during a deploy")], { concurrency: 2 })
  }
  yield* cluster.stop("new1")
  for (let check = 0; check < 3; check++) yield* Effect.delay(cluster.assertNoProblem("after a deploy"), "3 seconds")
  yield* cluster.expectRecovery("after a deploy and a scale-down")
})

/** Three machines with seeds, a key and a lease store. The faults hit `c`. */
const threeMachines = Effect.fnUntraced(function*(network: number, env: Record<string, string> = {}) {
  const [a, b, c] = yield* Effect.forEach([1, 2, 3] as const, yield* makeNetwork(network))
  const cluster = yield* makeCluster({
    GOSSIP_SEEDS: [a, b!, c!].map(({ host }) => `${host}:7946`).join(),
    GOSSIP_KEYS: newKey(),
    LEASE_FILE: yield* newLeaseFile,
    // a broken node cannot hand its data over
    GOSSIP_LEAVE_TIMEOUT: "2 seconds",
    ...env
  })
  yield* Effect.all([cluster.start("a", a), cluster.start("b", b!), cluster.start("c", c!)], { concurrency: 3 })
  yield* cluster.expectRecovery("three machines")
  const restart = (launch?: Launch) => Effect.andThen(cluster.stop("c"), cluster.start("c", c!, launch))
  const expect = (title: string, kind: string, cause: RegExp) => cluster.expectProblem(title, kind, "c", cause)
  return { cluster, machine: c!, restart, expect }
})

const settings = Effect.gen(function*() {
  const { cluster, expect, restart } = yield* threeMachines(1)
  yield* restart({ env: { LEASE_FILE: yield* newLeaseFile } })
  yield* expect("a wrong lease store", "WrongLeases", /c uses the lease store/)
  yield* restart({ env: { GOSSIP_KEYS: newKey() } })
  yield* expect("a wrong key", "WrongKey", /c uses the cluster key/)
  yield* restart({ env: { GOSSIP_CLUSTER: "other" } })
  yield* expect("a wrong cluster name", "WrongCluster", /c uses the cluster name "other"/)
  yield* restart({ env: { GOSSIP_MEMBERSHIP: "heartbeat" } })
  yield* expect("a wrong protocol", "WrongProtocol", /c uses the membership protocol Heartbeat/)
  yield* restart()
  yield* cluster.expectRecovery("with correct settings")
})

const addresses = Effect.gen(function*() {
  const { cluster, expect, restart } = yield* threeMachines(2)
  yield* restart({ env: { GOSSIP_ADVERTISE: "10.0.2.99" } })
  yield* expect("a wrong advertised address", "WrongAddress", /10\.0\.2\.99/)
  yield* restart({ env: { GOSSIP_HOST: "127.0.0.1" } })
  yield* expect("a bind to loopback", "Loopback", /loopback/)
  yield* restart({ flags: ["--import", "data:text/javascript,const { now } = Date; Date.now = () => now() + 90_000"] })
  yield* expect("a wrong clock", "WrongClock", /clock of c is \d+ s ahead/)
  yield* restart()
  yield* cluster.expectRecovery("with a correct address and clock")
})

/** Effect Cluster logs the loss of its locks with a stack trace. */
const linesOfEffect = /Shard lock storage is .*(\n(?!\[).*)*/g

/** Fails if a log has another stack trace, or if the log of `c` does not match. */
const assertLog = Effect.fnUntraced(function*(cluster: Effect.Success<ReturnType<typeof makeCluster>>, line: RegExp) {
  // `doctor` can see a fault before the node logs it
  const hasLine = Effect.map(cluster.node("c").stdout, (log) => line.test(log))
  yield* Effect.repeat(Effect.delay(hasLine, "250 millis"), { until: (isLogged) => isLogged, times: 80 })
  for (const name of ["a", "b", "c"]) {
    const log = yield* cluster.node(name).stdout
    const hasTrace = /^\s+at /m.test(log.replace(linesOfEffect, ""))
    if (hasTrace) return yield* cluster.failure(`the log of ${name} has a stack trace`)
    if (name === "c" && !line.test(log)) return yield* cluster.failure(`the log of c lacks ${line}`)
  }
})

const network = Effect.gen(function*() {
  const { cluster, expect, machine } = yield* threeMachines(3)
  yield* machine.unplug
  yield* expect("a split", "Split", /c has no contact with a and b/)
  yield* assertLog(cluster, /c takes no shards/)
  yield* machine.plug
  yield* machine.block("meta l4proto udp")
  yield* expect("blocked UDP", "BlockedUdp", /UDP/)
  yield* machine.unblock
  yield* cluster.expectRecovery("with a working network")
})

/** Both faults begin after the join, and let the small datagrams of the failure detector pass. */
const connections = Effect.gen(function*() {
  const { cluster, expect, machine } = yield* threeMachines(5, { MESSAGE_SIZE: "5000" })
  yield* machine.block("meta l4proto tcp")
  yield* expect("blocked TCP", "BlockedTcp", /connections to it do not open/)
  yield* machine.unblock
  yield* machine.block("meta length gt 1280")
  yield* expect("a tunnel that drops large packets", "BlockedTcp", /open connections with it keep stalling/)
  yield* assertLog(cluster, /lower the MTU/)
})

const stalls = Effect.gen(function*() {
  const { cluster, expect } = yield* threeMachines(4)
  yield* cluster.node("c").signal("SIGSTOP")
  yield* expect("a frozen process", "Silent", /stalled/)
  yield* cluster.node("c").signal("SIGCONT")
  yield* cluster.node("c").signal("SIGUSR2")
  yield* expect("a stalled process", "Stalled", /c stood still/)
  yield* assertLog(cluster, /its event loop has stalled/)
  yield* cluster.node("c").signal("SIGUSR2")
  yield* cluster.expectRecovery("without stalls", "Stalled")
})

const chosen = process.argv.slice(2)

const run = <E, R>(parts: Record<string, Effect.Effect<void, E, R>>) =>
  Effect.forEach(
    Object.entries(parts).filter(([name]) => chosen.length === 0 || chosen.includes(name)),
    ([, part]) => Effect.scoped(part),
    { concurrency: "unbounded" }
  )

// the healthy cluster runs alone, because a lack of CPU time would be a real problem
run({ deploy }).pipe(
  Effect.andThen(run({ settings, addresses, network, connections, stalls })),
  Effect.andThen(run({ platforms })),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
