/**
 * Generates schedules of one deploy, and of one fault that is tied to that deploy.
 *
 * A new node is at risk only from its start until it is ready, which normally takes a few milliseconds. A fault with an
 * independent start time rarely hits that moment. So the faults of this file begin with the deploy, or just after it.
 */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Arbitrary from "effect/Arbitrary"
import * as Arr from "effect/Array"
import * as Schema from "effect/Schema"

// All times are in milliseconds.

const deployAt = 10_000

const oldNodes = ["n0", "n1", "n2"]

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))

/** Each rollout gives the new nodes empty disks. `Surge` and `BlueGreen` start a new node as soon as the deploy begins. */
const rollouts = {
  StopFirst: (options: Operation.RolloutOptions) => Operation.rollingDeploy(options),
  Surge: (options: Operation.RolloutOptions) => Operation.rollingDeploy({ ...options, surge: 1 }),
  DoubleSurge: (options: Operation.RolloutOptions) => Operation.rollingDeploy({ ...options, surge: 2 }),
  BlueGreen: (options: Operation.RolloutOptions) => Operation.blueGreen(options)
}

/** A firewall covers all links of the old nodes, because a schedule cannot name a node that does not exist yet. */
const faults = {
  BlockAll: (period: Fault.Period) => [Fault.blockTcp(oldNodes, period), Fault.blockUdp(oldNodes, period)],
  BlockTcp: (period: Fault.Period) => [Fault.blockTcp(oldNodes, period)],
  BlockUdp: (period: Fault.Period) => [Fault.blockUdp(oldNodes, period)],
  RejectTcp: (period: Fault.Period) => [Fault.rejectTcp(oldNodes, period)],
  StoreRefuses: (period: Fault.Period) => [Fault.storeOutage({ ...period, mode: "refuse" })],
  StoreStalls: (period: Fault.Period) => [Fault.storeOutage({ ...period, mode: "stall" })],
  LookupsFail: (period: Fault.Period) => [Fault.lookups({ failures: 1 }, period)],
  MostLookupsFail: (period: Fault.Period) => [Fault.lookups({ failures: 0.8 }, period)],
  NameListsOnlySelf: (period: Fault.Period) => [Fault.lookups({ answer: "self" }, period)],
  LookupsAreSlow: (period: Fault.Period) => [Fault.lookups({ latency: "10 seconds" }, period)]
}

interface Draw {
  readonly rollout: keyof typeof rollouts
  readonly version: number
  /** The time for which each new node waits before it opens its map. The node joins the cluster during this time. */
  readonly startup: number
  readonly fault: keyof typeof faults
  /** The time from the start of the deploy to the start of the fault. */
  readonly delay: number
  readonly duration: number
}

const scheduleOf = ({ delay, duration, fault, rollout, startup, version }: Draw): Fault.Schedule => [
  // The fault comes first, so that a fault without a delay is active before the first new node starts.
  ...faults[fault]({ at: deployAt + delay, for: duration }),
  rollouts[rollout]({ at: deployAt, version, startup })
]

const anyDeploy = {
  rollout: Schema.Literals(["StopFirst", "Surge", "DoubleSurge", "BlueGreen"]),
  version: Schema.Literals([1, 2]),
  startup: Schema.Literals([0, 200, 2000])
}

type Kinds = ReadonlyArray<Draw["fault"]>

const droppingFirewalls: Kinds = ["BlockAll", "BlockTcp", "BlockUdp"]
const allFirewalls: Kinds = [...droppingFirewalls, "RejectTcp"]

/** The way to find other nodes fails from the start of the deploy, and for longer than `joinTimeout` (30 s). */
const outage = (kinds: Kinds) =>
  Schema.Struct({
    ...anyDeploy,
    fault: Schema.Literals(kinds),
    delay: Schema.Literal(0),
    duration: between(40_000, 120_000)
  })

/** A firewall begins before the first new node has joined, or while that node fetches the data. */
const firewallDuringJoin = (kinds: Kinds, longest: number) =>
  Schema.Struct({
    ...anyDeploy,
    fault: Schema.Literals(kinds),
    delay: between(0, 50),
    duration: between(6000, longest)
  })

/** A firewall begins after the first new node has joined, and before that node opens its map. */
const firewallAfterJoin = (kinds: Kinds, longest: number) =>
  Schema.Struct({
    ...anyDeploy,
    rollout: Schema.Literals(["Surge", "DoubleSurge", "BlueGreen"]),
    startup: Schema.Literals([200, 2000, 10_000]),
    fault: Schema.Literals(kinds),
    delay: Schema.Literal(150),
    duration: between(20_000, longest)
  })

const schedulesOf = (...draws: ReadonlyArray<Schema.Codec<Draw>>): Arbitrary.Arbitrary<Fault.Schedule> =>
  Arbitrary.map(Arbitrary.schema(Schema.Union(draws)), scheduleOf)

/** A store lists the ready nodes, and a new node waits for them without end. So any firewall may last for any time. */
export const withStore = schedulesOf(
  outage(["StoreRefuses", "StoreStalls"]),
  firewallDuringJoin(allFirewalls, 120_000),
  firewallAfterJoin(allFirewalls, 120_000)
)

/**
 * In three of four schedules, all lookups fail. The name server never answers wrongly, because a wrong answer looks like a
 * cold start.
 */
export const ofLookups = schedulesOf(
  ...Arr.replicate(outage(["LookupsFail"]), 3),
  outage(["MostLookupsFail", "LookupsAreSlow"])
)

/**
 * A DNS name does not say which nodes are ready. So each firewall stays within the limits that the reference states:
 *
 * - Before its join, a new node waits for `joinTimeout` (30 s), and takes a rejected connection for a cold start.
 * - After its join, it waits for a minute for a member that has the data.
 */
export const ofFirewalls = schedulesOf(
  firewallDuringJoin(droppingFirewalls, 25_000),
  firewallAfterJoin(allFirewalls, 55_000)
)

/**
 * The new nodes know that the cluster exists, so DNS may answer wrongly, and any firewall may last for any time. Half of
 * the schedules look like a cold start, because only this knowledge keeps the data in them.
 */
export const ofExistingCluster = schedulesOf(
  ...Arr.replicate(outage(["NameListsOnlySelf", "BlockAll", "RejectTcp"]), 3),
  outage(["LookupsFail"]),
  firewallDuringJoin(allFirewalls, 120_000),
  firewallAfterJoin(allFirewalls, 120_000)
)
