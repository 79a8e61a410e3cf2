import type { GossipError } from "@effect-gossip/core/Gossip"
import {
  isLive,
  type Member,
  Membership,
  type MembershipError,
  type MembershipEvent,
  type Status
} from "@effect-gossip/core/Membership"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as Stream from "effect/Stream"
import * as MemberMetadata from "../../../src/membership/memberMetadata.ts"
import type { SimulationError } from "../../support/conformance.ts"
import * as conformance from "../../support/conformance.ts"
import type { Fixture } from "./fixture.ts"

// -----------------------------------------------------------------------------
// waiting
// -----------------------------------------------------------------------------

/** Returns a description of the problem, or `undefined`. */
export type Check<E = never> = Effect.Effect<string | undefined, E>

/** Fails with the problem, if there is one. */
export const assertNone = (problem: string | undefined): void => {
  if (problem !== undefined) assert.fail(problem)
}

/**
 * Advances time until `check` finds no problem. If a problem remains after `bound`, the test fails with that problem.
 */
export const eventually = <E>(
  { names, sim }: Fixture,
  expected: string,
  bound: Duration.Duration,
  check: Check<E>
): Effect.Effect<void, E | SimulationError> => {
  // A check compares each pair of nodes, so it runs less often in a large cluster, and during a long wait.
  const every = Math.max(Duration.toMillis(bound) > 10_000 ? 100 : 10, 2 * names.length)
  return conformance.eventually(sim, expected, { atMost: bound, every }, check)
}

/** Runs a `Membership` operation on a node, and advances time until the operation ends. */
export const command = Effect.fnUntraced(function*<A, E>(
  { sim }: Fixture,
  name: string,
  use: (membership: Membership["Service"]) => Effect.Effect<A, E>
) {
  const fiber = yield* Effect.forkScoped(sim.on(name, Membership.use(use)))
  yield* sim.until(Effect.sync(() => fiber.pollUnsafe() !== undefined), { atMost: "1 minute", every: "1 millis" })
  return yield* Fiber.join(fiber)
})

/** Returns the `reason` of an expected error. */
export const reasonOf = <A>(
  fixture: Fixture,
  name: string,
  use: (membership: Membership["Service"]) => Effect.Effect<A, MembershipError | GossipError>
) =>
  Effect.matchEffect(command(fixture, name, use), {
    onFailure: (error) => error._tag === "MembershipError" ? Effect.succeed(error.reason) : Effect.fail(error),
    onSuccess: () => Effect.sync(() => assert.fail(`expected an error of ${name}, but the operation succeeded`))
  })

// -----------------------------------------------------------------------------
// views
// -----------------------------------------------------------------------------

export const self = (sim: Simulation.Simulation, name: string) =>
  sim.on(name, Membership.use((membership) => membership.self))

/** The section of the metadata that the tests change. */
export const section = "test"

/**
 * Returns the content of {@link section} as one member publishes it. The result is empty if the member has not
 * published this section.
 */
export const contentOf = (member: Member): Uint8Array =>
  Option.getOrUndefined(MemberMetadata.sections(member))?.get(section) ?? new Uint8Array(0)

/** Returns a member as a node sees it. */
export const find = (sim: Simulation.Simulation, observer: string, id: string) =>
  Effect.map(sim.knownMembers(observer), (members) => members.find((member) => member.id === id))

const seenAs = (member: Member | undefined) =>
  member === undefined ? "nothing" : `${member.status} in incarnation ${member.incarnation}`

/** Checks how all other running nodes see a member. */
export const everyoneSees = (
  { sim }: Fixture,
  id: string,
  isRight: (member: Member | undefined) => boolean
): Check<SimulationError> =>
  Effect.gen(function*() {
    for (const observer of sim.running()) {
      if (observer === id) continue
      const member = yield* find(sim, observer, id)
      if (!isRight(member)) return `${observer} sees ${id} as ${seenAs(member)}`
    }
    return undefined
  })

/** Checks that the observers see other members with the given status. */
export const areAll = (
  { sim }: Fixture,
  status: Status,
  ids: ReadonlyArray<string>,
  observers: ReadonlyArray<string> = sim.running()
): Check<SimulationError> =>
  Effect.gen(function*() {
    for (const observer of observers) {
      const members = new Map((yield* sim.knownMembers(observer)).map((member) => [member.id, member]))
      for (const id of ids) {
        const member = members.get(id)
        if (observer !== id && member?.status !== status) return `${observer} sees ${id} as ${seenAs(member)}`
      }
    }
    return undefined
  })

/** Checks that every running node sees exactly the running nodes as alive, with their current incarnations. */
export const agreed = ({ sim }: Fixture): Check<SimulationError> =>
  Effect.gen(function*() {
    const running = sim.running()
    const selves = new Map<string, Member>()
    for (const name of running) selves.set(name, yield* self(sim, name))
    for (const observer of running) {
      const missing = new Set(running)
      for (const member of yield* sim.knownMembers(observer)) {
        const wanted = selves.get(member.id)
        if (wanted === undefined) {
          if (isLive(member)) return `${observer} sees ${member.id}, which is gone, as ${seenAs(member)}`
          continue
        }
        if (!missing.delete(member.id)) return `${observer} lists ${member.id} twice`
        if (member.status !== "Alive" || member.incarnation !== wanted.incarnation) {
          return `${observer} sees ${member.id}, which is in incarnation ${wanted.incarnation}, as ${seenAs(member)}`
        }
        if (member.address !== wanted.address) return `${observer} sees ${member.id} at ${member.address}`
      }
      for (const name of missing) return `${observer} does not know ${name}`
    }
    return undefined
  })

/** Advances time until all nodes agree on the members. */
export const agree = (fixture: Fixture, bound: Duration.Duration = fixture.bounds.joined) =>
  eventually(fixture, "expected all nodes to agree", bound, agreed(fixture))

// -----------------------------------------------------------------------------
// changes
// -----------------------------------------------------------------------------

/** Membership events that a node has seen since the test subscribed. */
export interface Watch {
  readonly observer: string
  readonly events: ReadonlyArray<MembershipEvent>
}

/** Subscribes to the membership changes that a node sees. */
export const watch = Effect.fnUntraced(function*({ sim }: Fixture, observer: string) {
  const events: Array<MembershipEvent> = []
  const changes = yield* sim.on(observer, Membership.useSync((membership) => membership.changes))
  yield* Effect.forkScoped(
    Stream.runForEach(changes, (event) => Effect.sync(() => void events.push(event))),
    { startImmediately: true }
  )
  const watch: Watch = { observer, events }
  return watch
})

/** Subscribes to membership changes on all running nodes. */
export const watchAll = (fixture: Fixture) => Effect.forEach(fixture.sim.running(), (name) => watch(fixture, name))

/** Rebuilds the member list from membership events. */
export const fold = (events: Iterable<MembershipEvent>): ReadonlyMap<string, Member> => {
  const members = new Map<string, Member>()
  for (const event of events) {
    if (event._tag === "Conflict") continue
    if (event._tag === "Reaped") members.delete(event.member.id)
    else members.set(event.member.id, event.member)
  }
  return members
}

/** Returns the events about a member, except `Conflict` events. */
export const eventsOf = ({ events }: Watch, id: string) =>
  events.filter((event) => event._tag !== "Conflict").filter((event) => event.member.id === id)

/** Returns the first event that is inconsistent with the earlier events, or `undefined`. */
export const disorder = ({ events, observer }: Watch): string | undefined => {
  const known = new Map<string, Member>()
  for (const event of events) {
    if (event._tag === "Conflict") continue
    const { member } = event
    const before = known.get(member.id)
    if (!follows(event._tag, before, member)) {
      return `${observer} saw ${event._tag} of ${member.id} (${seenAs(member)}), which was ${seenAs(before)}`
    }
    if (event._tag === "Reaped") known.delete(member.id)
    else known.set(member.id, member)
  }
  return undefined
}

const follows = (
  tag: Exclude<MembershipEvent["_tag"], "Conflict">,
  before: Member | undefined,
  member: Member
): boolean => {
  const wasLive = before !== undefined && isLive(before)
  const sameAddress = before === undefined || before.address === member.address
  if (sameAddress && before !== undefined && member.incarnation < before.incarnation) return false
  switch (tag) {
    case "Joined":
      return isLive(member) && (!wasLive || !sameAddress)
    // a new stream starts with all known members, whatever their status
    case "Suspected":
      return member.status === "Suspect" && (before === undefined || wasLive)
    case "Refuted":
      return member.status === "Alive" && before?.status === "Suspect"
    case "Updated":
      return isLive(member) && wasLive
    // the member may have restarted and run so briefly that this node did not notice
    case "Died":
      return member.status === "Dead" && (before === undefined || wasLive || member.incarnation > before.incarnation)
    case "Left":
      return member.status === "Left" && before?.status !== "Left"
    case "Reaped":
      return before !== undefined && !wasLive
  }
}

/** Fails if a node has seen one of these members die or leave. */
export const assertNeverGone = (watches: ReadonlyArray<Watch>, ids: ReadonlyArray<string>): void => {
  for (const { events, observer } of watches) {
    for (const event of events) {
      if (event._tag !== "Died" && event._tag !== "Left") continue
      assert.notInclude(ids, event.member.id, `${observer} saw ${event._tag} of a running node`)
    }
  }
}
