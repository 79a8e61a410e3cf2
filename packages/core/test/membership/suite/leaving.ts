import type { Membership } from "@effect-gossip/core/Membership"
import { assert } from "@effect/vitest"
import * as Bytes from "effect/Bytes"
import * as Effect from "effect/Effect"
import type { Register } from "./fixture.ts"
import {
  agree,
  agreed,
  areAll,
  assertNone,
  command,
  contentOf,
  disorder,
  eventsOf,
  eventually,
  everyoneSees,
  reasonOf,
  section,
  self,
  watchAll
} from "./helpers.ts"

export const leaving = (test: Register): void => {
  test("all other nodes see a closed node as left, and never as dead", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const gone = names.at(-1)!
      yield* sim.stop(gone)
      yield* eventually(fixture, `expected ${gone} to have left`, bounds.left, areAll(fixture, "Left", [gone]))
      // wait as long as the nodes would need to detect a crash
      yield* sim.advance(bounds.crashed)
      assertNone(yield* agreed(fixture))
      for (const watch of watches) {
        if (watch.observer === gone) continue
        const tags = eventsOf(watch, gone).map((event) => event._tag).filter((tag) => tag !== "Reaped")
        assert.deepStrictEqual(tags, ["Joined", "Left"], `events of ${gone} at ${watch.observer}`)
      }
    }))

  test("several nodes can leave at the same time", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const gone = names.slice(-2)
      yield* Effect.forEach(gone, sim.stop, { concurrency: "unbounded", discard: true })
      yield* eventually(fixture, "expected the nodes to have left", bounds.left, areAll(fixture, "Left", gone))
      yield* agree(fixture)
    }))

  test("a node that has left the cluster keeps running, but is not a member", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const gone = names[1]!
      yield* command(fixture, gone, (membership) => membership.leave)
      yield* eventually(fixture, `expected ${gone} to have left`, bounds.left, areAll(fixture, "Left", [gone]))
      yield* sim.advance(bounds.crashed)
      assert.strictEqual((yield* self(sim, gone)).status, "Left")
      yield* eventually(fixture, `expected ${gone} to stay away`, bounds.left, areAll(fixture, "Left", [gone]))
      // leaving again has no effect
      yield* command(fixture, gone, (membership) => membership.leave)
    }))

  test("a node that has left can rejoin, with its new metadata", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const back = names[1]!
      const before = yield* self(sim, back)
      yield* command(fixture, back, (membership) => membership.leave)
      yield* eventually(fixture, `expected ${back} to have left`, bounds.left, areAll(fixture, "Left", [back]))
      yield* sim.advance("10 seconds")
      const metadata = Uint8Array.of(1, 2, 3)
      yield* command(fixture, back, (membership) => membership.setMetadata(section, metadata))
      yield* sim.advance("1 second")
      assert.strictEqual((yield* self(sim, back)).status, "Left")
      yield* command(fixture, back, (membership) => membership.join([sim.nodes[0]!.address]))
      yield* agree(fixture)
      const after = yield* self(sim, back)
      assert.isAbove(after.incarnation, before.incarnation)
      assert.isTrue(Bytes.Equivalence(contentOf(after), metadata))
      yield* sim.advance(bounds.crashed)
      assertNone(yield* agreed(fixture))
    }))

  test("a member that one node forgets disappears from all nodes, and can join again", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const [operator, alive] = names as [string, string]
      const dead = names.at(-1)!
      const forget = (id: string) => (membership: Membership["Service"]) => membership.forget(id)
      assert.strictEqual((yield* reasonOf(fixture, operator, forget(alive)))._tag, "MemberIsLive")
      assert.strictEqual((yield* reasonOf(fixture, operator, forget(operator)))._tag, "MemberIsLive")
      assert.strictEqual((yield* reasonOf(fixture, operator, forget("nobody")))._tag, "UnknownMember")
      yield* sim.crash(dead)
      yield* eventually(fixture, `expected ${dead} to be dead`, bounds.crashed, areAll(fixture, "Dead", [dead]))
      yield* command(fixture, operator, forget(dead))
      yield* eventually(
        fixture,
        `expected ${dead} to be forgotten`,
        bounds.left,
        everyoneSees(fixture, dead, (member) => member === undefined)
      )
      // forgetting again has no effect
      yield* command(fixture, alive, forget(dead))
      yield* sim.advance(bounds.crashed)
      assertNone(yield* everyoneSees(fixture, dead, (member) => member === undefined))
      for (const watch of watches) {
        if (watch.observer === dead) continue
        assertNone(disorder(watch))
        const tags = eventsOf(watch, dead).map((event) => event._tag).filter((tag) => tag !== "Suspected")
        assert.deepStrictEqual(tags, ["Joined", "Died", "Left", "Reaped"], `events of ${dead} at ${watch.observer}`)
      }
      yield* sim.start(dead)
      yield* agree(fixture, bounds.restarted)
    }))
}
