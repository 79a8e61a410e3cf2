import type { Member } from "@effect-gossip/core/Membership"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import type { Register } from "./fixture.ts"
import {
  agree,
  agreed,
  areAll,
  assertNeverGone,
  assertNone,
  command,
  disorder,
  eventsOf,
  eventually,
  everyoneSees,
  find,
  reasonOf,
  self,
  watchAll
} from "./helpers.ts"

export const failing = (test: Register): void => {
  test("no node is declared dead without a failure", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      yield* sim.advance(bounds.crashed)
      yield* sim.advance(bounds.crashed)
      assertNeverGone(watches, names)
      yield* agree(fixture)
    }))

  test("all nodes declare a crashed node dead, and declare no other node dead", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const crashed = names.at(-1)!
      yield* sim.crash(crashed)
      yield* eventually(fixture, `expected ${crashed} to be dead`, bounds.crashed, areAll(fixture, "Dead", [crashed]))
      yield* sim.advance(bounds.crashed)
      assertNeverGone(watches, sim.running())
      assertNone(yield* agreed(fixture))
    }))

  test("an application can probe a member, and the node suspects the member if it does not answer", (fixture) =>
    Effect.gen(function*() {
      const { names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const [observer, other] = names as [string, string]
      const crashed = names.at(-1)!
      const probe = (id: string) => command(fixture, observer, (membership) => membership.probe(id))
      for (const id of [observer, other, crashed]) assert.isTrue(yield* probe(id), id)
      assertNeverGone(watches, names)
      assert.strictEqual((yield* reasonOf(fixture, observer, (each) => each.probe("nobody")))._tag, "UnknownMember")
      yield* sim.crash(crashed)
      assert.isFalse(yield* probe(crashed))
      assert.notStrictEqual((yield* find(sim, observer, crashed))?.status, "Alive")
    }))

  test("all nodes declare a crashed minority dead", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const crashed = names.slice(Math.floor(names.length / 2) + 1)
      yield* Effect.forEach(crashed, sim.crash, { discard: true })
      yield* eventually(
        fixture,
        "expected the crashed nodes to be dead",
        bounds.crashed,
        areAll(fixture, "Dead", crashed)
      )
      assertNeverGone(watches, sim.running())
      yield* agree(fixture)
    }))

  for (const [who, which] of [["a node", -1], ["the seed", 0]] as const) {
    test(`${who} can restart before the others notice its crash`, (fixture) =>
      Effect.gen(function*() {
        const { bounds, names, sim } = fixture
        yield* agree(fixture)
        yield* sim.advance("10 seconds")
        const watches = yield* watchAll(fixture)
        const name = names.at(which)!
        const before = yield* self(sim, name)
        yield* sim.crash(name)
        yield* sim.advance("200 millis")
        yield* sim.start(name)
        yield* agree(fixture, bounds.restarted)
        const after = yield* self(sim, name)
        assert.isAbove(after.incarnation, before.incarnation)
        yield* sim.advance(bounds.crashed)
        assertNone(yield* agreed(fixture))
        for (const watch of watches) {
          if (watch.observer === name) continue
          assertNone(disorder(watch))
          assert.strictEqual(eventsOf(watch, name).at(-1)!.member.incarnation, after.incarnation)
        }
      }))
  }

  test("a dead node rejoins after each restart, with events in order", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      const lives = 3
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const name = names.at(-1)!
      for (let life = 0; life < lives; life++) {
        const before = yield* self(sim, name)
        yield* sim.crash(name)
        yield* eventually(fixture, `expected ${name} to be dead`, bounds.crashed, areAll(fixture, "Dead", [name]))
        yield* sim.start(name)
        yield* agree(fixture, bounds.restarted)
        assert.isAbove((yield* self(sim, name)).incarnation, before.incarnation)
      }
      const expected = ["Joined", ...Array.from({ length: lives }, () => ["Died", "Joined"]).flat()]
      for (const watch of watches) {
        if (watch.observer === name) continue
        assertNone(disorder(watch))
        const tags = eventsOf(watch, name).map((event) => event._tag)
        assert.deepStrictEqual(
          tags.filter((tag) => tag === "Joined" || tag === "Died"),
          expected,
          `what ${watch.observer} was told of ${name}`
        )
      }
    }))

  test("a node refutes an update that declares it dead", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const isolated = names.at(-1)!
      const others = names.slice(0, -1)
      const before = yield* self(sim, isolated)
      const cut = yield* sim.partition([isolated])
      yield* eventually(
        fixture,
        `expected ${isolated} to be dead`,
        bounds.crashed,
        areAll(fixture, "Dead", [isolated], others)
      )
      yield* cut.heal
      const isBack = (member: Member | undefined) =>
        member?.status === "Alive" && member.incarnation > before.incarnation
      yield* eventually(
        fixture,
        `expected ${isolated} to be alive again in an incarnation above ${before.incarnation}`,
        bounds.healed,
        everyoneSees(fixture, isolated, isBack)
      )
      yield* agree(fixture, bounds.healed)
    }))
}
