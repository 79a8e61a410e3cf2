import { assert, describe, it } from "vitest"
import type { Address } from "../../../../src/Address.ts"
import {
  addressesToAskAgain,
  addressesToJoin,
  afterFailedJoin,
  afterRound,
  beforeFirstRound,
  decide,
  type Decision,
  type Evidence,
  hasNobodyToAsk,
  interpret,
  interpretLookup,
  type Listing,
  pauseAfter,
  timeToAnswer,
  toRound
} from "../../../../src/lifecycle/internal/join/joinDecision.ts"
import { findObstacle } from "../../../../src/lifecycle/internal/join/obstacle.ts"
import type { Lookup } from "../../../../src/lifecycle/internal/lookupResults.ts"
import { discoverySeed } from "../../../../src/membership/seedNames.ts"
import type { Answer } from "../../../../src/node/LocalNode.ts"

const address = "10.0.0.1:7946" as Address

const accepted = (id: string, hasBeenReady: boolean, advertised = address): Answer => ({
  _tag: "Accepted",
  address,
  advertised,
  id,
  hasBeenReady,
  announcements: new Map()
})

const refused = (hasBeenReady: boolean): Answer => ({
  _tag: "Refused",
  address,
  hasBeenReady,
  cause: "Key",
  problem: "wrong key"
})

const ready = accepted("ready", true)
const starting = accepted("starting", false)
const absent: Answer = { _tag: "Absent" }
const timedOut: Answer = { _tag: "TimedOut" }

const name = "shop-nodes:7946" as Address
const found: Lookup = { _tag: "Found", name: address, addresses: [address] }
const notFound: Lookup = { _tag: "NotFound", name }
const dnsFails: Lookup = { _tag: "Failed", name }
const discoveryFails: Lookup = { _tag: "Failed", name: discoverySeed }

const self = { id: "self", address: "10.0.0.99:7946" as Address }

const noListing: Listing = { isRunning: () => false }

/** The lookups and the answers of each round, by the second in which the round ends. */
type Rounds = Record<number, ReadonlyArray<Lookup | Answer>>

interface Given {
  readonly rounds: Rounds
  /** The present time in seconds. Default: the end of the last round. */
  readonly at?: number
  /** In seconds. Default: 30. */
  readonly joinTimeout?: number
  readonly members?: ReadonlyArray<string>
  /** Whether the discovery lists ready nodes. */
  readonly isListed?: boolean
  readonly needsCluster?: boolean
  readonly hasReadyMark?: boolean
  readonly isOutsider?: boolean
  readonly awaitsMembers?: boolean
  /** Whether a lookup of each round finds this node. */
  readonly isSeed?: boolean
}

/** The node has started at this time of the monotonic clock, in milliseconds. */
const startedAt = 500_000

const timeOf = ({ joinTimeout = 30 }: Given, second: number) => ({
  now: startedAt + 1000 * second,
  joinTimeout: 1000 * joinTimeout
})

const presentOf = (given: Given) => timeOf(given, given.at ?? Number(Object.keys(given.rounds).at(-1)))

const evidenceOf = (given: Given): Evidence => {
  let evidence = beforeFirstRound(timeOf(given, 0))
  for (const [second, results] of Object.entries(given.rounds)) {
    const facts = { hasReadyMark: given.hasReadyMark === true, hasMembers: "members" in given }
    const lookups = results.filter((result) => "name" in result).map((lookup) => interpretLookup(lookup, facts))
    const answers = results.filter((result): result is Answer => !("name" in result))
    const round = { ...toRound(lookups, answers, noListing, self), isSeed: given.isSeed === true }
    const awaitsMembers = given.awaitsMembers === true
    evidence = afterRound(evidence, round, {
      ...timeOf(given, Number(second)),
      awaitsMembers,
      needsCluster: given.needsCluster === true
    })
  }
  return evidence
}

const decideOn = (given: Given, evidence = evidenceOf(given)): Decision =>
  decide(evidence, {
    ...presentOf(given),
    isMember: (id) => given.members?.includes(id) === true,
    mayClusterRun: given.isListed === true,
    isOutsider: given.isOutsider === true,
    awaitsMembers: given.awaitsMembers === true,
    needsCluster: given.needsCluster === true
  })

const obstacleOf = (given: Given, evidence = evidenceOf(given)) => {
  const listedNodes = given.isListed === true ? "cannot reach old1" : undefined
  const obstacle = findObstacle(evidence, {
    ...presentOf(given),
    startedAt,
    hasMembers: "members" in given,
    listedNodes,
    seeds: [name],
    isOutsider: given.isOutsider === true,
    awaitsMembers: given.awaitsMembers === true,
    needsCluster: given.needsCluster === true
  })
  return obstacle === undefined ? "nothing" : `${obstacle._tag}: ${obstacle.text}`
}

describe("a starting node", () => {
  const met = ["starting"]
  const restarted = { rounds: { 1: [absent], 20: [starting], 25: [starting] }, members: met, awaitsMembers: true }

  it("goes on once a ready node that accepts it is a member, and names that node as its introducer", () => {
    const rounds = { 1: [timedOut, refused(true), starting, ready] }
    assert.deepStrictEqual(decideOn({ rounds, members: ["ready"], isListed: true }), {
      _tag: "Joined",
      introducer: "ready"
    })
  })

  it.each<[string, Given, Decision["_tag"]]>([
    // rule 1
    ["waits for the join with a ready node", { rounds: { 1: [starting, ready] }, members: met }, "KeepAsking"],
    ["gives that join the whole `joinTimeout`", { rounds: { 1: [absent], 20: [ready] }, at: 49 }, "KeepAsking"],
    [
      "gives that join 5 s, even without a `joinTimeout`",
      { rounds: { 1: [ready] }, joinTimeout: 0, at: 5 },
      "KeepAsking"
    ],
    ["notices a join that keeps failing", { rounds: { 1: [ready], 10: [absent], 20: [ready] }, at: 31 }, "JoinFailed"],
    // rule 2
    ["does not go on while its discovery fails", { rounds: { 1: [discoveryFails] }, at: 99 }, "KeepAsking"],
    ["does not go on while its discovery lists ready nodes", { rounds: { 99: [] }, isListed: true }, "KeepAsking"],
    ["does not count the time of a failed discovery", { rounds: { 40: [discoveryFails], 69: [absent] } }, "KeepAsking"],
    ["goes on when its discovery works again", { rounds: { 1: [discoveryFails], 2: [] } }, "NewCluster"],
    [
      "does not go on with a failed discovery beside a seed",
      { rounds: { 1: [discoveryFails, found] }, at: 99 },
      "KeepAsking"
    ],
    ["does not go on while DNS fails for its only seed", { rounds: { 1: [dnsFails] }, at: 99 }, "KeepAsking"],
    ["does not go on if its other name does not exist", { rounds: { 1: [dnsFails, notFound] }, at: 99 }, "KeepAsking"],
    ["does not count the time in which DNS fails", { rounds: { 40: [dnsFails], 69: [notFound] } }, "KeepAsking"],
    [
      "goes on although DNS fails now and then",
      { rounds: { 20: [notFound], 25: [dnsFails], 35: [notFound] } },
      "GaveUp"
    ],
    ["joins a ready member although DNS fails", { rounds: { 1: [dnsFails, ready] }, members: ["ready"] }, "Joined"],
    ["never goes on alone if the cluster exists", { rounds: { 99: [] }, needsCluster: true }, "KeepAsking"],
    ["nor with other starting nodes", { rounds: { 99: [starting] }, members: met, needsCluster: true }, "KeepAsking"],
    ["joins the existing cluster", { rounds: { 1: [ready] }, members: ["ready"], needsCluster: true }, "Joined"],
    [
      "does not wait for DNS if it has the ready mark and a member",
      { rounds: { 1: [dnsFails, starting] }, members: met, hasReadyMark: true },
      "NewCluster"
    ],
    [
      "waits for DNS if it has the ready mark and is alone",
      { rounds: { 99: [dnsFails] }, hasReadyMark: true },
      "KeepAsking"
    ],
    [
      "waits for DNS if it is new and has a member",
      { rounds: { 99: [dnsFails, starting] }, members: met },
      "KeepAsking"
    ],
    [
      "waits for its discovery even if it has the ready mark",
      { rounds: { 99: [discoveryFails, starting] }, members: met, hasReadyMark: true },
      "KeepAsking"
    ],
    ["never goes on alone as an outsider", { rounds: { 99: [absent] }, isOutsider: true }, "KeepAsking"],
    ["nor if it has nobody to ask", { rounds: { 99: [] }, isOutsider: true }, "KeepAsking"],
    [
      "nor before it has asked its new member",
      { rounds: { 99: [absent] }, members: met, isOutsider: true },
      "KeepAsking"
    ],
    [
      "goes on with a starting seed as an outsider",
      { rounds: { 1: [starting] }, members: met, isOutsider: true },
      "NewCluster"
    ],
    // rule 3
    [
      "does not go on while a ready node refuses it, even without a `joinTimeout`",
      { rounds: { 1: [starting, refused(true)] }, members: met, joinTimeout: 0 },
      "KeepAsking"
    ],
    [
      "does not go on soon after a refusal",
      { rounds: { 20: [refused(true)], 49: [starting] }, members: met },
      "KeepAsking"
    ],
    ["goes on a `joinTimeout` after the last refusal", { rounds: { 20: [refused(true)], 50: [] } }, "NewCluster"],
    ["ignores a refusal by a starting node", { rounds: { 1: [refused(false), starting] }, members: met }, "NewCluster"],
    // rule 4
    ["waits for members beside a starting seed", { ...restarted, isSeed: true, at: 29 }, "KeepAsking"],
    ["does so for `joinTimeout` from its start", { ...restarted, isSeed: true, at: 30 }, "NewCluster"],
    ["does so from the first meeting if it is no seed", { ...restarted, at: 49 }, "KeepAsking"],
    ["and not from a later meeting", { ...restarted, at: 50 }, "NewCluster"],
    ["waits for members as the only seed", { rounds: { 29: [] }, awaitsMembers: true, isSeed: true }, "KeepAsking"],
    // rule 5
    ["starts a new cluster at once if it has nobody to ask", { rounds: { 0: [] } }, "NewCluster"],
    [
      "starts a new cluster at once with another starting node",
      { rounds: { 1: [absent, accepted("other", false), starting] }, members: met },
      "NewCluster"
    ],
    ["waits until that node is a member", { rounds: { 1: [starting] } }, "KeepAsking"],
    ["waits if a partition may hide a ready node", { rounds: { 1: [starting, timedOut] }, members: met }, "KeepAsking"],
    [
      "waits if a failed lookup may hide one",
      { rounds: { 1: [found, dnsFails, starting] }, members: met },
      "KeepAsking"
    ],
    [
      "does not wait for a name that does not exist",
      { rounds: { 1: [notFound, starting] }, members: met },
      "NewCluster"
    ],
    ["starts a new cluster if it reaches only itself", { rounds: { 1: [accepted("self", false)] } }, "NewCluster"],
    ["waits for a ready process with its own name", { rounds: { 1: [accepted("self", true)] } }, "KeepAsking"],
    // rule 6
    ["waits for `joinTimeout` if its only name does not exist", { rounds: { 29: [notFound] } }, "KeepAsking"],
    ["then goes on without that name", { rounds: { 30: [notFound] } }, "GaveUp"],
    ["goes on if a name fails beside a seed with an address", { rounds: { 30: [found, dnsFails] } }, "GaveUp"],
    ["waits for `joinTimeout` if no seed answers", { rounds: { 29: [absent] } }, "KeepAsking"],
    ["then goes on alone", { rounds: { 29: [absent] }, at: 30 }, "GaveUp"],
    ["then goes on with the starting nodes", { rounds: { 30: [starting, timedOut] }, members: met }, "GaveUp"]
  ])("%s", (_title, given, expected) => assert.strictEqual(decideOn(given)._tag, expected))

  it("treats a failed join as a refusal, so that it does not go on when the ready node falls silent", () => {
    const given: Given = { rounds: { 1: [ready] }, at: 31 }
    assert.deepStrictEqual(decideOn(given), { _tag: "JoinFailed", peer: "ready" })

    const evidence = { ...afterFailedJoin(evidenceOf(given), "ready", presentOf(given)), answers: [] }
    assert.match(obstacleOf(given, evidence), /^Refusal: the ready node ready answers, but the join fails/)
    assert.strictEqual(decideOn({ ...given, at: 60 }, evidence)._tag, "KeepAsking")
    assert.strictEqual(decideOn({ ...given, at: 61 }, evidence)._tag, "NewCluster")
  })
})

describe("a node that keeps asking reports", () => {
  it.each<[string, Given, RegExp]>([
    [
      "a refusal by a ready node",
      { rounds: { 1: [refused(true)], 2: [absent] } },
      /^Refusal: .* at 10.0.0.1:7946 .*wrong key/
    ],
    ["no refusal if another ready node accepts it", { rounds: { 1: [refused(true), ready] } }, /^nothing/],
    [
      "a short failure of its discovery",
      { rounds: { 10: [discoveryFails], 39: [discoveryFails] } },
      /^Wait: its discovery/
    ],
    ["a short failure of DNS", { rounds: { 10: [dnsFails], 39: [dnsFails] } }, /^Wait: DNS fails for shop-nodes:7946,/],
    ["a long failure of DNS", { rounds: { 10: [dnsFails], 40: [dnsFails] } }, /^Refusal: DNS fails for shop-nodes/],
    ["a remedy for DNS", { rounds: { 1: [dnsFails] } }, /\. Check the name server.*GOSSIP_SEEDS/],
    ["a remedy for its discovery", { rounds: { 1: [discoveryFails] } }, /\. Check .* its discovery reads/],
    [
      "its seeds and the setting, if the cluster exists",
      { rounds: { 29: [absent] }, needsCluster: true },
      /^Wait: .* at shop-nodes:7946, .*GOSSIP_INITIAL_CLUSTER_STATE/
    ],
    [
      "the listed nodes and the setting",
      { rounds: { 30: [absent] }, needsCluster: true, isListed: true },
      /^Refusal: cannot reach old1.*GOSSIP_INITIAL_CLUSTER_STATE/
    ],
    [
      "a recent refusal before the setting",
      { rounds: { 1: [refused(true)], 30: [absent] }, needsCluster: true },
      /wrong key/
    ],
    [
      "the setting once the refusing node is gone",
      { rounds: { 1: [refused(true)], 32: [absent] }, needsCluster: true },
      /^Refusal: .*start one node with the value "new"/
    ],
    ["no failure that has ended", { rounds: { 1: [dnsFails], 40: [dnsFails], 41: [notFound] } }, /^nothing/],
    ["a problem before a short failure", { rounds: { 30: [dnsFails] }, isListed: true }, /^Refusal: cannot reach/],
    [
      "a long failure of its discovery",
      { rounds: { 10: [discoveryFails], 40: [discoveryFails] } },
      /^Refusal: its discovery/
    ],
    ["the listed nodes that it waits for", { rounds: { 29: [absent] }, isListed: true }, /^Wait: cannot reach old1/],
    [
      "these nodes as a problem after `joinTimeout`",
      { rounds: { 30: [absent] }, isListed: true },
      /^Refusal: cannot reach/
    ],
    [
      "nothing while it joins a ready node",
      { rounds: { 1: [ready] }, isListed: true, members: ["starting"] },
      /^nothing/
    ],
    ["that its members are not enough", { rounds: { 1: [timedOut] }, members: ["starting"] }, /^Wait: no ready seed/],
    ["nothing new while no seed answers", { rounds: { 1: [absent] } }, /^nothing/]
  ])("%s", (_title, given, expected) => assert.match(obstacleOf(given), expected))
})

describe("the discovery corrects an answer", () => {
  const running: Listing = { isRunning: () => true }

  it.each<[string, Answer, Listing, Answer]>([
    ["a failed connection to a running node counts as a timeout", absent, running, timedOut],
    ["any other failed connection does not", absent, noListing, absent],
    ["a peer that only runs does not count as ready", starting, running, starting]
  ])("%s", (_title, answer, listing, expected) => assert.deepStrictEqual(interpret(address, answer, listing), expected))

  it("a running node whose name does not exist counts as a timeout", () => {
    assert.deepStrictEqual(toRound([notFound], [], running, self).answers, [timedOut])
  })
})

describe("the next step of a starting node", () => {
  const behind = "10.0.0.2:7946" as Address
  const startingBehind = accepted("starting", false, behind)
  const readyBehind = accepted("ready", true, behind)

  it("is no round, if its only seed is its own address", () => {
    const seeds = [[], [address], [address, name]]
    assert.deepStrictEqual(seeds.map((each) => hasNobodyToAsk(each, address)), [true, true, false])
  })

  it.each<[string, ReadonlyArray<Answer>, ReadonlyArray<Address>]>([
    ["asks a load balancer again that has led to a starting node", [startingBehind], [address]],
    ["does not ask a node again at its own address", [starting], []],
    ["does not ask again once a ready node has answered", [startingBehind, refused(true)], []]
  ])("%s", (_title, answers, expected) => assert.deepStrictEqual(addressesToAskAgain(answers), expected))

  it.each<[string, Answer, number, ReadonlyArray<Address>]>([
    ["leaves the first join to the membership protocol", ready, 0, []],
    ["later joins a node that has answered", starting, 1, [address]],
    ["does not join a member", accepted("member", true), 1, []],
    ["joins a ready node behind a load balancer at once, at both addresses", readyBehind, 0, [address, behind]],
    ["does not hurry to join a starting node there", startingBehind, 0, []]
  ])("%s", (_title, answer, round, expected) => {
    assert.deepStrictEqual(addressesToJoin([answer], round, (id) => id === "member"), expected)
  })

  const evidence = beforeFirstRound({ now: 0, joinTimeout: 30_000 })

  it("doubles the pause up to 5 s, with a discovery only after eight more rounds", () => {
    assert.deepStrictEqual([0, 1, 2, 3].map((round) => pauseAfter(round, false, evidence, 0)), [1000, 2000, 4000, 5000])
    assert.deepStrictEqual([0, 8, 9].map((round) => pauseAfter(round, true, evidence, 0)), [1000, 1000, 2000])
  })

  it("ends a pause at the deadline, but gives each answer at least 1 s", () => {
    const times = [0, 28_000, 29_900, 31_000]
    assert.deepStrictEqual(times.map((now) => pauseAfter(3, false, evidence, now)), [5000, 2000, 100, 5000])
    assert.deepStrictEqual(times.map((now) => timeToAnswer(evidence, now)), [5000, 2000, 1000, 5000])
  })
})
