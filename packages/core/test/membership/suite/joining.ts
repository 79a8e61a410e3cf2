import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import type { Fixture, Register, Setup } from "./fixture.ts"
import { agree, agreed, areAll, assertNone, command, eventually, find, reasonOf } from "./helpers.ts"

const nowhere = "10.255.255.254:1"

// the last node has only itself as a seed, so it stays alone
const withStranger: Setup = (nodes) => ({
  gossip: (node, index) => index === nodes - 1 ? { seeds: [node.name] } : {}
})

const refused = (fixture: Fixture, name: string, seeds: ReadonlyArray<string>) =>
  reasonOf(fixture, name, (membership) => membership.join(seeds))

export const joining = (test: Register): void => {
  test("nodes that join through one seed agree on the members", (fixture) =>
    Effect.gen(function*() {
      const { names, sim } = fixture
      yield* agree(fixture)
      for (const name of names) {
        assert.sameMembers((yield* sim.knownMembers(name)).map((member) => member.id), [...names])
      }
    }))

  test("all nodes learn of a node that joins later", (fixture) =>
    Effect.gen(function*() {
      const { names, sim } = fixture
      const late = names.at(-1)!
      for (const name of names.slice(0, -1)) yield* sim.start(name)
      yield* agree(fixture)
      yield* sim.advance("20 seconds")
      assert.isUndefined(yield* find(sim, names[0]!, late))
      yield* sim.start(late)
      yield* eventually(
        fixture,
        `expected ${late} to be known`,
        fixture.bounds.joined,
        areAll(fixture, "Alive", [late])
      )
      yield* agree(fixture)
    }), () => ({ start: false }))

  test("a node that starts before its seed joins when the seed starts", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      for (const name of names.slice(1)) yield* sim.start(name)
      yield* sim.advance("1 minute")
      yield* sim.start(names[0]!)
      // after a long time a node tries its seeds less often
      yield* agree(fixture, bounds.healed)
    }), () => ({ start: false }))

  test("a node without seeds stays alone until it joins", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      const stranger = names.at(-1)!
      yield* sim.advance(bounds.joined)
      assert.deepStrictEqual((yield* sim.knownMembers(stranger)).map((member) => member.id), [stranger])
      assert.isUndefined(yield* find(sim, names[0]!, stranger))
      // one responding seed is enough
      yield* command(fixture, stranger, (membership) => membership.join([nowhere, sim.nodes[1]!.address]))
      yield* agree(fixture)
    }), withStranger)

  test("joining without seeds fails with NoSeeds", (fixture) =>
    Effect.gen(function*() {
      yield* agree(fixture)
      const reason = yield* refused(fixture, fixture.names[1]!, [])
      assert.strictEqual(reason._tag, "NoSeeds")
      assertNone(yield* agreed(fixture))
    }))

  test("joining through an invalid address fails with an InvalidSeed error that names the address", (fixture) =>
    Effect.gen(function*() {
      yield* agree(fixture)
      const seeds = [fixture.sim.nodes[0]!.address, "not an address"]
      const reason = yield* refused(fixture, fixture.names[1]!, seeds)
      assert.strictEqual(reason._tag, "InvalidSeed")
      assert.include(reason.message, "not an address")
      assertNone(yield* agreed(fixture))
    }))

  test(
    "joining through seeds that do not respond fails with NoSeedAnswered, and the node continues",
    (fixture) =>
      Effect.gen(function*() {
        const { bounds, names, sim } = fixture
        const stranger = names.at(-1)!
        yield* eventually(
          fixture,
          "expected the nodes with a seed to know each other",
          bounds.joined,
          areAll(fixture, "Alive", names.slice(0, -1), names.slice(0, -1))
        )
        const reason = yield* refused(fixture, stranger, [nowhere])
        assert(reason._tag === "NoSeedAnswered", reason._tag)
        assert.deepStrictEqual(reason.failures.map((failure) => failure.seed), [nowhere])
        assert.deepStrictEqual((yield* sim.knownMembers(stranger)).map((member) => member.id), [stranger])
        yield* command(fixture, stranger, (membership) => membership.join([sim.nodes[0]!.address]))
        yield* agree(fixture)
      }),
    withStranger
  )
}
