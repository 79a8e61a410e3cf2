import { isLive, type Member } from "@effect-gossip/core/Membership"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { churn } from "./churn.ts"
import type { Register } from "./fixture.ts"
import { agree, areAll, assertNone, command, disorder, eventually, fold, type Watch, watch } from "./helpers.ts"

export const changes = (test: Register): void => {
  test("the stream of changes starts with all known members, including members that are dead or have left", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture)
      const [dead, left] = [names.at(-1)!, names.at(-2)!]
      yield* sim.crash(dead)
      yield* eventually(fixture, `expected ${dead} to be dead`, bounds.crashed, areAll(fixture, "Dead", [dead]))
      yield* command(fixture, left, (membership) => membership.leave)
      yield* eventually(fixture, `expected ${left} to have left`, bounds.left, areAll(fixture, "Left", [left]))
      for (const name of names.slice(0, -2)) {
        const { events } = yield* watch(fixture, name)
        assert.sameMembers(
          events.map((event) => `${event._tag} ${event._tag === "Conflict" ? event.id : event.member.id}`),
          names.map((id) => `${id === dead ? "Died" : id === left ? "Left" : "Joined"} ${id}`)
        )
      }
    }))

  test("while nodes come and go, the changes that a node reports lead to the members that it lists", (fixture) =>
    Effect.gen(function*() {
      const { watches } = yield* churn(fixture)
      for (const watch of watches) {
        assertNone(difference(watch, yield* fixture.sim.knownMembers(watch.observer)))
      }
    }))

  test("while nodes come and go, events arrive in a valid order", (fixture) =>
    Effect.gen(function*() {
      const { watches } = yield* churn(fixture)
      for (const watch of watches) assertNone(disorder(watch))
    }))

  test("while nodes come and go, no incarnation decreases", (fixture) =>
    Effect.gen(function*() {
      const { setBack } = yield* churn(fixture)
      assertNone(setBack)
    }))
}

/**
 * Compares a node's member list with the list rebuilt from its membership events. Returns the first difference, or
 * `undefined`.
 */
const difference = ({ events, observer }: Watch, members: ReadonlyArray<Member>): string | undefined => {
  const told = new Map(fold(events))
  for (const member of members) {
    const before = told.get(member.id)
    told.delete(member.id)
    const [expected, found] = [describe(member), before === undefined ? "nothing" : describe(before)]
    if (expected !== found) return `${observer} sees ${member.id} as ${expected}, but its changes say ${found}`
  }
  for (const id of told.keys()) return `${observer} got changes of ${id}, but does not see it`
  return undefined
}

// a node may miss a process that ran only briefly, so the incarnation is compared only for live members
const describe = (member: Member): string => {
  const { address, incarnation, metadata, status } = member
  const life = isLive(member) ? ` in incarnation ${incarnation}` : ""
  return `${status}${life} at ${address}, saying [${Array.from(metadata).join(" ")}]`
}
