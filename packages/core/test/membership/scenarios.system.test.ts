/** Faults that users of other gossip systems have reported from real networks and deployments. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import type { MembershipEvent } from "@effect-gossip/core/Membership"
import * as Membership from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"

const protocols = {
  Swim: Swim.layer(),
  Heartbeat: Heartbeat.layer(),
  ClusterBus: ClusterBus.layer({ nodeTimeout: "5 seconds" })
}

/** From now on, collects the membership events of some nodes. */
const watch = Effect.fnUntraced(function*(sim: Simulation.Simulation, observers: ReadonlyArray<string>) {
  const told: Array<{ readonly observer: string; readonly event: MembershipEvent }> = []
  for (const observer of observers) {
    yield* sim.on(
      observer,
      Membership.Membership.use(({ changes }) =>
        Effect.forkScoped(Stream.runForEach(changes, (event) => Effect.sync(() => told.push({ observer, event }))))
      )
    )
  }
  yield* sim.advance("10 millis")
  // ignore events about changes before this moment
  told.length = 0
  return told
})

/** Formats the events as text, without metadata and incarnations. */
const texts = (told: Effect.Success<ReturnType<typeof watch>>): ReadonlyArray<string> =>
  told.map(({ event, observer }) =>
    `${observer}: ${event._tag} ${event._tag === "Conflict" ? event.id : event.member.id}`
  )

describe("nodes that only one other node can reach", () => {
  const healthy = Array.from({ length: 10 }, (_, index) => `n${index}`)

  it.simulation(
    "if only one peer can reach a node, each member declares that node dead at most once, and declares no others dead",
    { nodes: [...healthy, "isolated"], seed: 1 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const told = yield* watch(sim, healthy)
        yield* sim.partition(["isolated"], healthy.slice(1))
        yield* sim.advance("2 minutes")
        const died = texts(told).filter((text) => text.includes("Died"))
        assert.deepStrictEqual(died.filter((text) => !text.endsWith("isolated")), [])
        assert.isAtMost(died.length, healthy.length)
      })
  )
})

describe("dead members that an operator forgets", () => {
  const forget = (sim: Simulation.Simulation, id: string) =>
    sim.on(sim.running()[0]!, Membership.Membership.use((membership) => membership.forget(id)))

  const roles = ["a", "b", "c"]
  it.simulation("a forgotten member does not count towards the quorum: three nodes are replaced one after another", {
    nodes: ["a1", "b1", "c1", "a2", "b2", "c2"],
    start: false,
    parts: ClusterBus.layer({ nodeTimeout: "2 seconds" }),
    gossip: { seeds: ["a1", "b1", "c1", "a2", "b2", "c2"] }
  }, (sim) =>
    Effect.gen(function*() {
      for (const role of roles) yield* sim.start(`${role}1`)
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      for (const role of roles) {
        yield* sim.crash(`${role}1`)
        yield* sim.advance("10 seconds")
        yield* sim.start(`${role}2`)
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        // the node that runs this command crashes next, so the other nodes must also know that the member is forgotten
        yield* forget(sim, `${role}1`)
      }
      yield* sim.advance("1 second")
      for (const name of sim.running()) {
        const state = yield* sim.peek(name, ClusterBus.Quorum.use((quorum) => quorum.state))
        assert.deepStrictEqual(state, { status: "Ok", voters: 3, reachable: 3 })
      }
    }))

  it.simulation("a forgotten member does not count towards the quorum: two of three nodes are lost at the same time", {
    nodes: ["a", "b", "c"],
    parts: ClusterBus.layer({ nodeTimeout: "2 seconds" })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      yield* sim.crash("b")
      yield* sim.crash("c")
      yield* sim.advance("10 seconds")
      const state = sim.peek("a", ClusterBus.Quorum.use((quorum) => quorum.state))
      assert.strictEqual((yield* state).status, "Lost")
      // without a majority no node is declared dead, but an operator can remove the lost nodes
      yield* forget(sim, "b")
      yield* forget(sim, "c")
      assert.deepStrictEqual(yield* state, { status: "Ok", voters: 1, reachable: 1 })
    }))

  for (const [title, parts] of Object.entries(protocols)) {
    it.simulation(
      `a node that was cut off in the meantime also forgets the member, with ${title}`,
      { nodes: 6, parts },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          const cut = yield* sim.partition(["n4"])
          yield* sim.crash("n5")
          yield* sim.advance("1 minute")
          yield* forget(sim, "n5")
          yield* cut.heal
          const isReaped = Effect.map(sim.knownMembers("n4"), (members) => !members.some(({ id }) => id === "n5"))
          yield* sim.until(isReaped, { atMost: "3 minutes", every: "1 second" })
          yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "1 second" })
        })
    )
  }
})

describe.each(Object.entries(protocols))("with %s", (_, parts) => {
  it.simulation(
    "no node is declared dead because of a missing link, or because another node receives nothing",
    { nodes: 4, parts },
    (sim) =>
      Effect.gen(function*() {
        const healthy = ["n0", "n1", "n2"]
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const told = yield* watch(sim, healthy)
        const deaths = () => texts(told).filter((text) => text.includes("Died"))

        yield* sim.inject(Fault.missingLink("n1", "n2"))
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(deaths(), [])

        // n3 now accuses all other nodes, and they hear its accusations
        yield* sim.inject(Fault.oneWayPartition(healthy, ["n3"]))
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(deaths().filter((text) => !text.endsWith("n3")), [])
      })
  )

  it.simulation(
    "all nodes declare a crashed and a cut-off node dead, and list the running one as alive when it is back",
    { nodes: 5, parts },
    (sim) =>
      Effect.gen(function*() {
        const allSee = (id: string, status: string) =>
          Effect.map(
            Effect.forEach(["n0", "n1", "n2"], (name) => sim.knownMembers(name)),
            (lists) => lists.every((members) => members.some((member) => member.id === id && member.status === status))
          )
        const wait = { atMost: "3 minutes", every: "1 second" } as const
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.advance("5 seconds")
        yield* sim.crash("n4")
        yield* sim.until(allSee("n4", "Dead"), wait)
        yield* sim.partition(["n3"])
        yield* sim.until(allSee("n3", "Dead"), wait)
        yield* sim.heal
        yield* sim.until(allSee("n3", "Alive"), wait)
      })
  )
})

describe("a killed process that returns at another address", () => {
  for (const [title, parts] of Object.entries(protocols)) {
    it.simulation(
      `is alive on all nodes within 3 s, without a conflict, with ${title}`,
      { nodes: 5, parts },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          yield* sim.advance("5 seconds")
          const told = yield* watch(sim, ["n0", "n1", "n3"])
          const isAt = (address: string) =>
            Effect.gen(function*() {
              for (const name of sim.running()) {
                const member = (yield* sim.knownMembers(name)).find(({ id }) => id === "n2")
                if (member?.address !== address || member.status !== "Alive") return false
              }
              return true
            })
          const formerly = sim.nodes[2]!.address
          // before the second move, another node takes the first address of n2
          for (const move of [1, 2]) {
            yield* sim.crash("n2")
            if (move === 2) {
              yield* sim.crash("n4")
              yield* sim.start("n4", { address: formerly, id: "other" })
            }
            yield* sim.advance("1 second")
            yield* sim.start("n2", { address: "new" })
            yield* sim.until(isAt(sim.nodes[2]!.address), { atMost: "3 seconds" })
          }
          yield* sim.advance("1 minute")
          assert.isTrue(yield* isAt(sim.nodes[2]!.address))
          assert.deepStrictEqual(
            texts(told).filter((text) => text.includes("Conflict") || text.endsWith("Died n2")),
            []
          )
        })
    )
  }
})

describe("a node that sleeps for longer than `deadRetention`", () => {
  const deadRetention = "1 minute"
  const retentive = {
    Swim: Swim.layer({ deadRetention }),
    Heartbeat: Heartbeat.layer({ deadRetention }),
    ClusterBus: ClusterBus.layer({ deadRetention, nodeTimeout: "5 seconds" })
  }
  // on some systems the monotonic clock stops while the computer sleeps, and the wall clock jumps afterwards
  const asleep = [Fault.partition(["laptop"]), Fault.clockDrift("laptop", 0.01)]
  const sleeps = {
    "both clocks went on": { during: [Fault.pause("laptop")], after: [] },
    "one clock stood still": { during: asleep, after: [Fault.clockJump("laptop", "3 minutes")] }
  }
  for (const [title, parts] of Object.entries(retentive)) {
    for (const [clocks, { after, during }] of Object.entries(sleeps)) {
      // the other protocols themselves check that a member is alive, so their result does not depend on the clocks
      if (title !== "Swim" && after.length > 0) continue
      it.simulation(`does not bring back members that have left, with ${title}, when ${clocks}`, {
        nodes: ["n0", "n1", "old", "laptop", "new"],
        start: false,
        parts
      }, (sim) =>
        Effect.gen(function*() {
          for (const name of ["n0", "n1", "old", "laptop"]) yield* sim.start(name)
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          yield* sim.advance("5 seconds")
          const sleep = yield* sim.inject(during)
          yield* sim.advance("10 seconds")
          yield* sim.stop("old")
          yield* sim.start("new")
          yield* sim.advance("3 minutes")
          const told = yield* watch(sim, ["n0", "n1", "new"])
          yield* sim.inject(after)
          yield* sleep.end
          yield* sim.until(sim.isAgreed, { atMost: "3 minutes", every: "100 millis" })
          yield* sim.advance("1 minute")
          assert.deepStrictEqual(texts(told).filter((text) => text.endsWith(" old")), [])
        }))
    }
  }
})
