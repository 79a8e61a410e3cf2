/**
 * Breaks clusters of real processes in twelve ways. Each time, `effect-gossip doctor` must name the node and the cause,
 * and nothing else. It must report nothing about a healthy cluster, also during a deploy.
 */
import { Effect } from "effect"
import { randomBytes } from "node:crypto"
import { type Launch, makeCluster } from "./cluster.ts"
import { makeNetwork } from "./machines.ts"

const newKey = () => randomBytes(32).toString("base64")

/** The program that the faults hit. It must contain the load of `load.ts`. */
export interface Application {
  readonly program: string
  /** Returns further variables for the nodes of one cluster on several machines. */
  readonly makeVariables?: () => Record<string, string>
  /** Matches the entries of the log that may have a stack trace. */
  readonly allowedTraces?: RegExp
  /** A line that the node `c` must log when it is cut off. */
  readonly lineInSplit: RegExp
}

/** Processes with local discovery, which a deploy replaces under new names. */
const deploy = Effect.fnUntraced(function*(application: Application) {
  const machine = yield* (yield* makeNetwork(0))(1)
  const cluster = yield* makeCluster({}, application.program)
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

/** Three machines with seeds and a key. The faults hit `c`. */
export const threeMachines = Effect.fnUntraced(
  function*(application: Application, network: number, env: Record<string, string> = {}) {
    const [a, b, c] = yield* Effect.forEach([1, 2, 3] as const, yield* makeNetwork(network))
    const cluster = yield* makeCluster({
      GOSSIP_SEEDS: [a, b!, c!].map(({ host }) => `${host}:7946`).join(),
      GOSSIP_KEYS: newKey(),
      ...application.makeVariables?.(),
      // a broken node cannot hand its data over
      GOSSIP_LEAVE_TIMEOUT: "2 seconds",
      ...env
    }, application.program)
    yield* Effect.all([cluster.start("a", a), cluster.start("b", b!), cluster.start("c", c!)], { concurrency: 3 })
    yield* cluster.expectRecovery("three machines")
    const restart = (launch?: Launch) => Effect.andThen(cluster.stop("c"), cluster.start("c", c!, launch))
    const expect = (title: string, kind: string, cause: RegExp) => cluster.expectProblem(title, kind, "c", cause)

    /** Fails if a log has an unexpected stack trace, or if the log of `c` does not match. */
    const assertLog = Effect.fnUntraced(function*(line: RegExp) {
      // `doctor` can see a fault before the node logs it
      const hasLine = Effect.map(cluster.node("c").stdout, (log) => line.test(log))
      yield* Effect.repeat(Effect.delay(hasLine, "250 millis"), { until: (isLogged) => isLogged, times: 80 })
      for (const name of ["a", "b", "c"]) {
        const log = yield* cluster.node(name).stdout
        const hasTrace = /^\s+at /m.test(log.replace(application.allowedTraces ?? "", ""))
        if (hasTrace) return yield* cluster.failure(`the log of ${name} has a stack trace`)
        if (name === "c" && !line.test(log)) return yield* cluster.failure(`the log of c lacks ${line}`)
      }
    })

    return { cluster, machine: c!, restart, expect, assertLog }
  }
)

const settings = Effect.fnUntraced(function*(application: Application) {
  const { cluster, expect, restart } = yield* threeMachines(application, 1)
  yield* restart({ env: { GOSSIP_KEYS: newKey() } })
  yield* expect("a wrong key", "WrongKey", /c uses the cluster key/)
  yield* restart({ env: { GOSSIP_CLUSTER: "other" } })
  yield* expect("a wrong cluster name", "WrongCluster", /c uses the cluster name "other"/)
  yield* restart({ env: { GOSSIP_MEMBERSHIP: "heartbeat" } })
  yield* expect("a wrong protocol", "WrongProtocol", /c uses the membership protocol Heartbeat/)
  yield* restart()
  yield* cluster.expectRecovery("with correct settings")
})

const addresses = Effect.fnUntraced(function*(application: Application) {
  const { cluster, expect, restart } = yield* threeMachines(application, 2)
  yield* restart({ env: { GOSSIP_ADVERTISE: "10.0.2.99" } })
  yield* expect("a wrong advertised address", "WrongAddress", /10\.0\.2\.99/)
  yield* restart({ env: { GOSSIP_HOST: "127.0.0.1" } })
  yield* expect("a bind to loopback", "Loopback", /loopback/)
  yield* restart({ flags: ["--import", "data:text/javascript,const { now } = Date; Date.now = () => now() + 90_000"] })
  yield* expect("a wrong clock", "WrongClock", /clock of c is \d+ s ahead/)
  yield* restart()
  yield* cluster.expectRecovery("with a correct address and clock")
})

const network = Effect.fnUntraced(function*(application: Application) {
  const { assertLog, cluster, expect, machine } = yield* threeMachines(application, 3)
  yield* machine.unplug
  yield* expect("a split", "Split", /c has no contact with a and b/)
  yield* assertLog(application.lineInSplit)
  yield* machine.plug
  yield* machine.block("meta l4proto udp")
  yield* expect("blocked UDP", "BlockedUdp", /UDP/)
  yield* machine.unblock
  yield* cluster.expectRecovery("with a working network")
})

/** The firewall of `c` denies outgoing UDP, first while `c` runs, and then from its start. */
const firewall = Effect.fnUntraced(function*(application: Application) {
  const { assertLog, cluster, expect, machine, restart } = yield* threeMachines(application, 7)
  yield* machine.refuse("meta l4proto udp")
  yield* expect("a host that begins to refuse datagrams", "BlockedUdp", /UDP/)
  yield* restart()
  yield* expect("a host that refuses datagrams from the start", "BlockedUdp", /UDP/)
  // The reports of `a` and `b` are enough for `doctor`, so check that `c` has noticed the fault too.
  yield* assertLog(/no datagram gets to .* this node sends to it over connections/)
  yield* machine.unblock
  yield* cluster.expectRecovery("with a host that sends datagrams again")
})

/** Both faults begin after the join, and let the small datagrams of the failure detector pass. */
const connections = Effect.fnUntraced(function*(application: Application) {
  const { assertLog, expect, machine } = yield* threeMachines(application, 5, { MESSAGE_SIZE: "5000" })
  yield* machine.block("meta l4proto tcp")
  yield* expect("blocked TCP", "BlockedTcp", /connections to it do not open/)
  yield* machine.unblock
  yield* machine.block("meta length gt 1280")
  yield* expect("a tunnel that drops large packets", "BlockedTcp", /open connections with it keep stalling/)
  yield* assertLog(/lower the MTU/)
})

const stalls = Effect.fnUntraced(function*(application: Application) {
  const { assertLog, cluster, expect } = yield* threeMachines(application, 4)
  yield* cluster.node("c").signal("SIGSTOP")
  yield* expect("a frozen process", "Unresponsive", /stalled/)
  yield* cluster.node("c").signal("SIGCONT")
  yield* cluster.node("c").signal("SIGUSR2")
  yield* expect("a stalled process", "Stalled", /c stood still/)
  yield* assertLog(/its event loop has stalled/)
  yield* cluster.node("c").signal("SIGUSR2")
  yield* cluster.expectRecovery("without stalls", "Stalled")
})

const chosen = process.argv.slice(2)

/** Runs parts at the same time. If the command has arguments, only the parts with these names run. */
export const runParts = <E, R>(parts: Record<string, Effect.Effect<void, E, R>>) =>
  Effect.forEach(
    Object.entries(parts).filter(([name]) => chosen.length === 0 || chosen.includes(name)),
    ([, part]) => Effect.scoped(part),
    { concurrency: "unbounded" }
  )

export const runFaults = Effect.fnUntraced(function*(application: Application) {
  // the healthy cluster runs alone, because a lack of CPU time would be a real problem
  yield* runParts({ deploy: deploy(application) })
  yield* runParts({
    settings: settings(application),
    addresses: addresses(application),
    network: network(application),
    firewall: firewall(application),
    connections: connections(application),
    stalls: stalls(application)
  })
})
