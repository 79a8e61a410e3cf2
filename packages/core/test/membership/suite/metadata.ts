import { LocalNode } from "@effect-gossip/core/LocalNode"
import { type Member, Membership } from "@effect-gossip/core/Membership"
import { assert } from "@effect/vitest"
import * as Bytes from "effect/Bytes"
import * as Effect from "effect/Effect"
import type { Register } from "./fixture.ts"
import {
  agree,
  agreed,
  assertNone,
  command,
  contentOf,
  eventsOf,
  eventually,
  everyoneSees,
  reasonOf,
  section,
  self,
  watchAll
} from "./helpers.ts"

const has = (metadata: Uint8Array) => (member: Member | undefined): boolean =>
  member !== undefined && Bytes.Equivalence(contentOf(member), metadata)

/**
 * Overhead of a metadata section in bytes: its name and two length fields. This value applies if the content has at
 * least 128 bytes.
 */
const overhead = section.length + 3

export const metadata = (test: Register): void => {
  test("initial metadata reach all nodes", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names } = fixture
      yield* agree(fixture)
      for (const [index, name] of names.entries()) {
        const check = everyoneSees(fixture, name, has(Uint8Array.of(index, 7)))
        yield* eventually(fixture, `expected all nodes to know the metadata of ${name}`, bounds.updated, check)
      }
    }), () => ({ gossip: (_, index) => ({ metadata: { [section]: Uint8Array.of(index, 7) } }) }))

  test("all nodes see the zone of a member, also after a restart in another zone", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      const name = names[1]!
      const isIn = (zone: string) => everyoneSees(fixture, name, (member) => member?.zone === zone)
      yield* agree(fixture)
      yield* command(fixture, name, (membership) => membership.setMetadata(section, Uint8Array.of(1)))
      yield* eventually(fixture, "expected the first zone", bounds.updated, isIn("zone-1"))
      yield* sim.crash(name)
      yield* sim.start(name)
      yield* eventually(fixture, "expected the second zone", bounds.updated, isIn("zone-2"))
      const { remoteZones } = yield* sim.on(names[0]!, LocalNode.useSync(({ members }) => members))
      assert.deepStrictEqual(
        [remoteZones.get("zone-1"), remoteZones.get("zone-2")?.map(({ id }) => id)],
        [undefined, [name]]
      )
    }), () => {
    let starts = 0
    return { gossip: (_, index) => index === 1 ? { zone: `zone-${++starts}` } : {} }
  })

  test("new metadata reach all nodes, and never revert", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const watches = yield* watchAll(fixture)
      const [one, other] = [names[1]!, names[2]!]
      const last = 10
      for (let i = 1; i <= last; i++) {
        yield* command(fixture, one, (membership) => membership.setMetadata(section, Uint8Array.of(i)))
        yield* command(fixture, other, (membership) => membership.setMetadata(section, Uint8Array.of(100 + i)))
        // the interval grows, so early changes overtake each other, while later ones reach all nodes before the next
        // change
        yield* sim.advance(i * 20)
      }
      for (const [name, value] of [[one, last], [other, 100 + last]] as const) {
        const check = everyoneSees(fixture, name, has(Uint8Array.of(value)))
        yield* eventually(fixture, `expected all nodes to know the metadata of ${name}`, bounds.updated, check)
        yield* sim.advance("10 seconds")
        assertNone(yield* check)
        for (const watch of watches) {
          const values = eventsOf(watch, name).map((event) => contentOf(event.member)[0] ?? 0)
          const sorted = [...values].sort((a, b) => a - b)
          assert.deepStrictEqual(values, sorted, `metadata of ${name} at ${watch.observer}`)
        }
      }
      yield* agree(fixture)
    }))

  test("metadata may be empty, or as large as maxMetadataSize", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const name = names.at(-1)!
      const limit = yield* sim.on(name, Membership.useSync((membership) => membership.maxMetadataSize))
      const largest = Uint8Array.from({ length: limit - overhead }, (_, i) => i)
      for (const value of [largest, new Uint8Array(0)]) {
        yield* command(fixture, name, (membership) => membership.setMetadata(section, value))
        yield* eventually(
          fixture,
          `expected all nodes to know the metadata of ${name} (${value.length} bytes)`,
          bounds.updated,
          everyoneSees(fixture, name, has(value))
        )
      }
    }))

  test("metadata above maxMetadataSize are refused with MetadataTooLarge, and the old metadata stay", (fixture) =>
    Effect.gen(function*() {
      const { names, sim } = fixture
      yield* agree(fixture)
      const name = names[1]!
      const limit = yield* sim.on(name, Membership.useSync((membership) => membership.maxMetadataSize))
      const before = yield* self(sim, name)
      const reason = yield* reasonOf(
        fixture,
        name,
        (membership) => membership.setMetadata(section, new Uint8Array(limit + 1 - overhead))
      )
      assert.deepInclude(reason, { _tag: "MetadataTooLarge", section, size: limit + 1, limit })
      yield* sim.advance("5 seconds")
      assert.deepStrictEqual(yield* self(sim, name), before)
      assertNone(yield* agreed(fixture))
    }))

  test("a later change of the array that was passed as metadata has no effect", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names } = fixture
      yield* agree(fixture)
      const name = names[1]!
      const given = Uint8Array.of(1, 2, 3)
      yield* command(fixture, name, (membership) => membership.setMetadata(section, given))
      given.fill(9)
      yield* eventually(
        fixture,
        `expected all nodes to know the metadata of ${name}`,
        bounds.updated,
        everyoneSees(fixture, name, has(Uint8Array.of(1, 2, 3)))
      )
    }))
}
