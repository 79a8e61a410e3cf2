import { isLive, type Member, Membership, type MembershipEvent, type Status } from "@effect-gossip/core/Membership"
import * as Metadata from "@effect-gossip/core/Metadata"
import * as Swim from "@effect-gossip/core/Swim"
import * as SimulatedNetwork from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as MemberMetadata from "../../src/membership/memberMetadata.ts"
import { scaled } from "../support/scale.ts"

type Sim = Simulation.Simulation

// each test runs twice: in virtual time, and under Effect's `TestClock`
const behaviour = <E>(
  name: string,
  options: Simulation.Options,
  program: (sim: Sim) => Effect.Effect<void, E, Scope.Scope>
) => {
  it(`${name} (virtual time)`, () => Simulation.runSync({ seed: name, ...options, atMost: "2 days" }, program))
  const { link, ...nodeOptions } = options
  it.effect(`${name} (TestClock)`, () =>
    Effect.flatMap(Simulation.make({ seed: name, ...nodeOptions }), program).pipe(
      Effect.provide(SimulatedNetwork.layer({ seed: name, link }))
    ))
}

const find = (sim: Sim, observer: string, id: string) =>
  Effect.map(sim.knownMembers(observer), (members) => members.find((member) => member.id === id))

const statusOf = (sim: Sim, observer: string, id: string) =>
  Effect.map(find(sim, observer, id), (member) => member?.status)

const everyoneSees = (sim: Sim, id: string, status: Status) =>
  Effect.map(
    Effect.forEach(sim.running().filter((name) => name !== id), (name) => statusOf(sim, name, id)),
    (statuses) => statuses.every((seen) => seen === status)
  )

/** Collects the membership events of a node from now on. */
const watch = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const seen: Array<MembershipEvent> = []
  const changes = yield* sim.on(name, Membership.useSync((membership) => membership.changes))
  yield* Effect.forkScoped(Stream.runForEach(changes, (event) => Effect.sync(() => seen.push(event))))
  yield* sim.advance("1 millis")
  return seen
})

const summary = (events: ReadonlyArray<MembershipEvent>) =>
  events.map((event) => `${event._tag} ${event._tag === "Conflict" ? event.id : event.member.id}`)

describe("Membership", () => {
  behaviour("nodes that join through one seed know each other", { nodes: 5 }, (sim) =>
    Effect.gen(function*() {
      const time = yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      assert.isAtMost(Duration.toMillis(time), 2000)
      const members = yield* sim.knownMembers("n3")
      assert.sameMembers(members.map((member) => member.id), ["n0", "n1", "n2", "n3", "n4"])
      const self = yield* sim.on("n3", Effect.flatMap(Membership, (membership) => membership.self))
      assert.strictEqual(self.id, "n3")
      assert.strictEqual(self.address, sim.nodes[3]!.address)
    }))

  behaviour(
    "a node that started with a wrong clock joins when the clock has been corrected",
    { nodes: 3, start: false },
    (sim) =>
      Effect.gen(function*() {
        for (const name of ["n0", "n1"]) yield* sim.start(name)
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const year = 365 * 24 * 60 * 60 * 1000
        const jump = (by: number) => sim.inject({ _tag: "ClockJump", at: 0, node: "n2", by })
        for (let i = 0; i < 2; i++) yield* jump(-year)
        yield* sim.advance("1 second")
        yield* sim.start("n2")
        yield* sim.advance("1 minute")
        assert.strictEqual((yield* sim.knownMembers("n2")).length, 1)
        for (let i = 0; i < 2; i++) yield* jump(year)
        yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
        assert.strictEqual((yield* sim.knownMembers("n2")).length, 3)
      })
  )

  behaviour(
    "a crashed node is suspected, and then declared dead by all nodes",
    { nodes: 4 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const events = yield* watch(sim, "n1")
        yield* sim.crash("n2")
        yield* sim.until(everyoneSees(sim, "n2", "Dead"), { atMost: "12 seconds", every: "100 millis" })
        assert.includeMembers(summary(events), ["Suspected n2", "Died n2"])
        assert.isFalse(summary(events).some((event) => /^(Died|Left) n[013]/.test(event)))
      })
  )

  behaviour(
    "a node whose scope closes leaves, and is not declared dead",
    { nodes: 4 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const events = yield* watch(sim, "n1")
        yield* sim.stop("n2")
        yield* sim.until(everyoneSees(sim, "n2", "Left"), { atMost: "2 seconds" })
        yield* sim.advance("20 seconds")
        assert.isTrue(yield* everyoneSees(sim, "n2", "Left"))
        assert.deepStrictEqual(summary(events).filter((event) => event.endsWith("n2")), ["Joined n2", "Left n2"])
      })
  )

  behaviour(
    "`members` lists a suspect, but only `knownMembers` lists the dead and the departed",
    { nodes: 4 },
    (sim) =>
      Effect.gen(function*() {
        const statusesIn = (list: Sim["members"]) =>
          Effect.map(list("n0"), (members) => members.map(({ id, status }) => `${id} ${status}`))
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.stop("n3")
        yield* sim.partition(["n2"])
        const isSuspected = Effect.map(statusesIn(sim.members), (statuses) => statuses.includes("n2 Suspect"))
        yield* sim.until(isSuspected, { atMost: "10 seconds" })
        yield* sim.advance("1 minute")
        assert.sameMembers(yield* statusesIn(sim.members), ["n0 Alive", "n1 Alive"])
        assert.sameMembers(yield* statusesIn(sim.knownMembers), ["n0 Alive", "n1 Alive", "n2 Dead", "n3 Left"])
      })
  )

  behaviour(
    "a node that restarts before its failure is detected replaces its former incarnation",
    { nodes: 4 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const before = (yield* find(sim, "n1", "n2"))!
        yield* sim.crash("n2")
        yield* sim.advance("200 millis")
        yield* sim.start("n2")
        const isNewer = Effect.map(find(sim, "n1", "n2"), (member) => member!.incarnation > before.incarnation)
        yield* sim.until(isNewer, { atMost: "3 seconds" })
        const after = (yield* find(sim, "n1", "n2"))!
        assert.strictEqual(after.address, before.address)
        yield* sim.advance("30 seconds")
        assert.isTrue(yield* sim.isAgreed)
        assert.strictEqual((yield* find(sim, "n3", "n2"))!.incarnation, after.incarnation)
      })
  )

  behaviour(
    "a dead node returns with a higher incarnation",
    { nodes: 4 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.crash("n2")
        yield* sim.until(everyoneSees(sim, "n2", "Dead"), { atMost: "12 seconds", every: "100 millis" })
        const events = yield* watch(sim, "n1")
        yield* sim.start("n2")
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        assert.deepStrictEqual(summary(events).filter((event) => event.endsWith("n2")), ["Died n2", "Joined n2"])
      })
  )

  behaviour(
    "a node that is cut off for less than the suspicion timeout refutes the suspicion",
    { nodes: 5 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const events = yield* watch(sim, "n1")
        const cut = yield* sim.partition(["n2"])
        yield* sim.until(Effect.map(statusOf(sim, "n1", "n2"), (status) => status === "Suspect"), {
          atMost: "8 seconds"
        })
        yield* cut.heal
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        assert.includeMembers(summary(events), ["Suspected n2", "Refuted n2"])
        assert.notInclude(summary(events), "Died n2")
      })
  )

  behaviour(
    "a partition heals without seeds on the other side",
    { nodes: 6 },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const cut = yield* sim.partition(["n3", "n4", "n5"])
        yield* sim.advance("1 minute")
        assert.strictEqual((yield* sim.knownMembers("n4")).filter(isLive).length, 3)
        yield* cut.heal
        yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "500 millis" })
      })
  )

  behaviour("a partition that lasts longer than `deadRetention` heals through the seeds", {
    nodes: 4,
    parts: Swim.layer({ deadRetention: "30 seconds" })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const cut = yield* sim.partition(["n2", "n3"])
      yield* sim.advance(scaled("90 seconds", "3 minutes"))
      assert.sameMembers((yield* sim.knownMembers("n0")).map((member) => member.id), ["n0", "n1"])
      yield* cut.heal
      yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "500 millis" })
    }))

  behaviour("dead members are reaped after the retention, and do not come back", {
    nodes: scaled(4, 5),
    parts: Swim.layer({ deadRetention: "30 seconds" })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const events = yield* watch(sim, "n1")
      yield* sim.crash("n2")
      yield* sim.until(everyoneSees(sim, "n2", "Dead"), { atMost: "15 seconds", every: "100 millis" })
      yield* sim.advance("35 seconds")
      for (const name of sim.running()) assert.isUndefined(yield* statusOf(sim, name, "n2"))
      assert.strictEqual(summary(events).at(-1), "Reaped n2")
      const last = events.length
      yield* sim.advance(scaled("65 seconds", "3 minutes"))
      assert.strictEqual(events.length, last)
    }))

  behaviour("two running nodes with the same name are reported, and the first one stays", {
    nodes: ["a", "b", "c"],
    start: false,
    gossip: (node) => node.name === "c" ? { name: "b" } : {}
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.start("a")
      yield* sim.start("b")
      yield* sim.advance("3 seconds")
      const events = yield* watch(sim, "a")
      yield* sim.start("c")
      yield* sim.advance("3 seconds")
      const conflict = events.find((event) => event._tag === "Conflict")
      assert.isDefined(conflict)
      assert.sameMembers([...conflict.addresses], [sim.nodes[1]!.address, sim.nodes[2]!.address])
      assert.strictEqual((yield* find(sim, "a", "b"))!.address, sim.nodes[1]!.address)
      // the two nodes have the same name, and each lists its own address for that name
      assert.strictEqual((yield* find(sim, "c", "b"))!.address, sim.nodes[2]!.address)
      // when the first node is gone, the name belongs to the second node
      yield* sim.crash("b")
      yield* sim.until(
        Effect.map(find(sim, "a", "b"), (member) => member?.address === sim.nodes[2]!.address),
        { atMost: "15 seconds", every: "100 millis" }
      )
    }))

  class Role extends Metadata.Service<Role>()("test/Role", {
    value: Schema.Struct({ role: Schema.Literals(["web", "worker"]), zone: Schema.String })
  }) {}

  behaviour("the typed metadata of a node reaches all other nodes", {
    nodes: 4,
    gossip: (node) => ({ metadata: Role.encodeUnsafe({ role: "web", zone: node.name }) })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const roleOf = (observer: string, id: string) =>
        sim.on(
          observer,
          Effect.gen(function*() {
            const role = yield* Role
            const membership = yield* Membership
            return role.of(Option.getOrThrow(yield* membership.get(id)))
          }).pipe(Effect.provide(Role.layer))
        )
      assert.deepStrictEqual(yield* roleOf("n3", "n1"), Option.some({ role: "web" as const, zone: "n1" }))
      yield* sim.on("n1", Effect.provide(Role.use((role) => role.set({ role: "worker", zone: "z" })), Role.layer)).pipe(
        Effect.forkScoped
      )
      yield* sim.advance("2 seconds")
      for (const name of sim.running()) {
        assert.deepStrictEqual(yield* roleOf(name, "n1"), Option.some({ role: "worker" as const, zone: "z" }))
      }
    }))

  behaviour("a node whose seeds do not answer keeps trying, and joins when one of them starts", {
    nodes: 2,
    start: false
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.start("n1")
      yield* sim.advance("2 minutes")
      assert.strictEqual((yield* sim.knownMembers("n1")).length, 1)
      yield* sim.start("n0")
      yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
    }))

  behaviour("the error of a failed join names the reason", { nodes: 2 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const join = (seeds: ReadonlyArray<string>) =>
        Effect.gen(function*() {
          const fiber = yield* Effect.forkScoped(
            sim.on("n0", Effect.flip(Effect.flatMap(Membership, (membership) => membership.join(seeds))))
          )
          yield* sim.advance("30 seconds")
          const error = yield* Fiber.join(fiber)
          assert(error._tag === "MembershipError")
          return error
        })
      assert.strictEqual((yield* join([])).reason._tag, "NoSeeds")
      const invalid = yield* join(["nowhere"])
      assert.strictEqual(invalid.reason._tag, "InvalidSeed")
      assert.include(invalid.message, "nowhere")
      const unreachable = yield* join(["10.9.9.9:1"])
      assert.strictEqual(unreachable.reason._tag, "NoSeedAnswered")
      assert.include(unreachable.message, "10.9.9.9:1")
    }))

  behaviour("two clusters with one node each merge when one node joins the other", {
    nodes: 2,
    gossip: (node) => ({ seeds: [node.name] })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      assert.strictEqual((yield* sim.knownMembers("n0")).length, 1)
      const join = sim.on("n0", Effect.flatMap(Membership, (membership) => membership.join([sim.nodes[1]!.address])))
      yield* Effect.forkScoped(join)
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
    }))

  behaviour("a node that left can join again", { nodes: 3 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* Effect.forkScoped(sim.on("n2", Effect.flatMap(Membership, (membership) => membership.leave)))
      yield* sim.until(everyoneSees(sim, "n2", "Left"), { atMost: "3 seconds" })
      yield* sim.advance("5 seconds")
      assert.strictEqual(yield* statusOf(sim, "n2", "n2"), "Left")
      const join = sim.on("n2", Effect.flatMap(Membership, (membership) => membership.join([sim.nodes[0]!.address])))
      yield* Effect.forkScoped(join)
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* sim.advance("30 seconds")
      assert.isTrue(yield* sim.isAgreed)
    }))

  behaviour("nodes of another cluster are ignored", {
    nodes: 4,
    gossip: (_, index) => ({ cluster: index % 2 === 0 ? "even" : "odd", seeds: ["n0", "n1"] })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("10 seconds")
      assert.sameMembers((yield* sim.knownMembers("n0")).map((member) => member.id), ["n0", "n2"])
      assert.sameMembers((yield* sim.knownMembers("n1")).map((member) => member.id), ["n1", "n3"])
    }))

  behaviour("the stream of changes starts with all current members", { nodes: 3 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* sim.crash("n1")
      yield* sim.until(everyoneSees(sim, "n1", "Dead"), { atMost: "12 seconds", every: "100 millis" })
      const events = yield* watch(sim, "n0")
      assert.sameMembers(summary(events), ["Joined n0", "Died n1", "Joined n2"])
    }))

  behaviour(
    "awaitMembers waits until enough members are alive",
    { nodes: 3, start: false },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.start("n0")
        const { awaitMembers } = yield* sim.on("n0", Membership.useSync((membership) => membership))
        // wait outside `sim.on`, which would advance the clock at the same time as this test
        const wait = (count: number) => Effect.forkScoped(awaitMembers(count))
        const [one, three] = [yield* wait(1), yield* wait(3)]
        yield* sim.start("n1")
        yield* sim.advance("5 seconds")
        assert.isDefined(one.pollUnsafe())
        assert.isUndefined(three.pollUnsafe())
        yield* sim.start("n2")
        yield* sim.advance("5 seconds")
        assert.isDefined(three.pollUnsafe())
      })
  )

  behaviour("a slow subscriber gets the last event of each member", { nodes: 2 }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const prompt = yield* watch(sim, "n0")
      const changes = yield* sim.on("n0", Membership.useSync((membership) => membership.changes))
      const pull = yield* Stream.toPull(changes)
      yield* pull
      const updates = 1100
      const metadataOf = (update: number) => Uint8Array.of(update >> 8, update & 255)
      for (let i = 1; i <= updates; i++) {
        yield* Effect.forkScoped(
          sim.on("n1", Membership.use((membership) => membership.setMetadata("a", metadataOf(i))))
        )
        yield* sim.advance("200 millis")
      }
      yield* sim.advance("1 second")
      const events = yield* pull
      assert.isAbove(prompt.length, 1050, "the updates must overflow the queue of the slow subscriber")
      assert.isAtMost(events.length, 1024)
      const last = events.at(-1)!
      assert(last._tag === "Updated")
      assert.deepStrictEqual(MemberMetadata.sections(last.member), Option.some(new Map([["a", metadataOf(updates)]])))
    }))

  behaviour(
    "the events of one member are in order",
    { nodes: 3, link: { duplication: 0.5 } },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const events = yield* watch(sim, "n0")
        for (let life = 0; life < 3; life++) {
          yield* sim.crash("n2")
          yield* sim.until(everyoneSees(sim, "n2", "Dead"), { atMost: "20 seconds", every: "100 millis" })
          yield* sim.start("n2")
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        }
        assert.isAbove(sim.network.totals().datagramsDuplicated, 0)
        const own = events.filter((event) => event._tag !== "Conflict" && event.member.id === "n2")
        const members = own.map((event) => (event as { readonly member: Member }).member)
        const incarnations = members.map((member) => member.incarnation)
        assert.deepStrictEqual(incarnations, [...incarnations].sort((a, b) => a - b))
        assert.deepStrictEqual(
          own.map((event) => event._tag),
          ["Joined", ...Array.from({ length: 3 }, () => ["Suspected", "Died", "Joined"]).flat()]
        )
      })
  )
})
