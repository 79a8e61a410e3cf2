import { assert, describe, it } from "@effect/vitest"
import {
  burstWindows,
  dangerFraction,
  isTooSlow,
  lagFraction,
  lagWindows,
  lateAfter,
  maxDelay,
  maxMissingWindows,
  type MemberFacts,
  probationTime,
  silenceTimeout,
  type State,
  stateOf,
  stuckTimeout,
  type WaitReason,
  whyWait
} from "../../../src/topic/internal/flowControl.ts"

const now = 100_000
const logCapacity = 0.5

const inSync: MemberFacts = {
  state: "InSync",
  missingWindows: 0,
  missingShare: 0,
  logCapacity,
  oldestMissingAt: now,
  silentFor: 0,
  stuckFor: 0,
  heldUpFor: 0,
  tooSlowAt: -Infinity,
  outpacedAt: -Infinity
}

describe("a member", () => {
  const farBehind = { missingWindows: burstWindows }
  const late = { oldestMissingAt: now - lateAfter }
  const muchOfTheLog = lagFraction * logCapacity
  it.each<[string, Partial<MemberFacts>, State]>([
    ["that lacks nothing is in sync", {}, "InSync"],
    ["may lack several windows in a burst", { missingWindows: burstWindows - 0.1 }, "InSync"],
    ["lags if it lacks more than a burst", farBehind, "Lagging"],
    ["may lack a few old windows", { ...late, missingWindows: lagWindows - 0.1 }, "InSync"],
    ["lags if it lacks more old windows", { ...late, missingWindows: lagWindows }, "Lagging"],
    ["may lack a small part of the log", { missingWindows: 1, missingShare: 0.9 * muchOfTheLog }, "InSync"],
    ["lags if it lacks much of the log", { missingWindows: 1, missingShare: muchOfTheLog }, "Lagging"],
    ["may lack a whole log that is below a window", { missingWindows: 0.9, missingShare: logCapacity }, "InSync"],
    ["is overloaded if it lags for long", { ...farBehind, oldestMissingAt: now - maxDelay }, "Overloaded"],
    ["is overloaded if it has held up the publisher for long", { ...farBehind, heldUpFor: maxDelay }, "Overloaded"],
    ["is overloaded at once on probation", { ...farBehind, tooSlowAt: now - probationTime + 1 }, "Overloaded"],
    ["gets its full time again after that", { ...farBehind, tooSlowAt: now - probationTime }, "Lagging"],
    ["is in sync as soon as it has caught up", { tooSlowAt: now, heldUpFor: maxDelay }, "InSync"],
    ["may be briefly silent or stuck", { silentFor: silenceTimeout - 1, stuckFor: stuckTimeout - 1 }, "InSync"],
    ["is silent without acks", { ...farBehind, silentFor: silenceTimeout }, "Silent"],
    ["is stuck if its acks do not advance", { ...farBehind, stuckFor: stuckTimeout }, "Stuck"],
    ["is not stuck while it is silent", { silentFor: silenceTimeout, stuckFor: stuckTimeout }, "Silent"]
  ])("%s", (_, facts, expected) => {
    assert.strictEqual(stateOf({ ...inSync, ...facts }, now), expected)
  })

  it("is too slow only if it answers, so that a crash or a partition causes no probation", () => {
    const states: Array<State> = ["InSync", "Lagging", "Overloaded", "Silent", "Stuck"]
    assert.deepStrictEqual(states.filter(isTooSlow), ["Overloaded", "Stuck"])
  })
})

describe("publish", () => {
  const full = { missingWindows: maxMissingWindows }
  const lagging = { missingWindows: burstWindows, state: "Lagging" } as const
  const inDanger = { ...lagging, missingShare: dangerFraction * logCapacity }
  it.each<[string, Array<Partial<MemberFacts>>, WaitReason | undefined]>([
    ["does not wait without members", [], undefined],
    ["does not wait before a member owes an ack for more than a window", [{ missingWindows: 1 }], undefined],
    ["waits if all windows are full", [full, full], "WindowsFull"],
    ["runs at the pace of the fastest member", [full, {}, full], undefined],
    ["runs at the pace of an overloaded member that is alone", [{ ...full, state: "Overloaded" }], "WindowsFull"],
    ["does not wait for stalled members", [{ ...full, state: "Silent" }, { ...full, state: "Stuck" }], undefined],
    ["does not use the window of a stalled member", [full, { state: "Silent" }], "WindowsFull"],
    ["does not wait for an outpaced member", [{ ...full, outpacedAt: now - probationTime + 1 }], undefined],
    ["waits for it again after its probation", [{ ...full, outpacedAt: now - probationTime }], "WindowsFull"],
    ["lets a member lag", [{}, { ...lagging, missingShare: 0.9 * inDanger.missingShare }], undefined],
    ["waits before a lagging member loses batches", [{}, inDanger], "LaggingMember"],
    ["lets an overloaded member lose batches", [{}, { ...inDanger, state: "Overloaded" }], undefined]
  ])("%s", (_, facts, expected) => {
    const members = facts.map((member) => ({ ...inSync, ...member }))
    assert.strictEqual(whyWait({ now, hasBackPressure: false, members }), expected)
  })

  it("waits for a local subscriber that needs the CPU", () => {
    assert.strictEqual(whyWait({ now, hasBackPressure: true, members: [inSync] }), "LocalSubscriber")
  })
})
