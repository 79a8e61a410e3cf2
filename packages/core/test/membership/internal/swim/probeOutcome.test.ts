import { assert, describe, it } from "@effect/vitest"
import { type Action, type Evidence, outcomeOf } from "../../../../src/membership/internal/swim/probeOutcome.ts"

/** A periodic probe that the target has not answered, although all three relays have sent a nack. */
const failed: Evidence = {
  kind: "Periodic",
  answer: "None",
  expectedNacks: 3,
  nacks: 3,
  isGone: false,
  hasNewIncarnation: false,
  isNeverReached: false,
  timeSinceRefutation: Infinity
}

const minutes = 60_000
const unreachable = { isNeverReached: true, timeSinceRefutation: 9 * minutes }
const suspect: ReadonlyArray<Action> = ["Suspect", "ReportNoAnswer"]

describe("the end of a probe", () => {
  type Actions = ReadonlyArray<Action>
  it.each<[title: string, Partial<Evidence>, periodic: Actions, check: Actions, onDemand: Actions]>([
    ["suspects a silent target, unless the probe is only a check", {}, suspect, ["ReportNoAnswer"], suspect],
    ["does not take a refusal as an answer", { answer: "Refused" }, suspect, ["ReportNoAnswer"], suspect],
    [
      "takes an ack over TCP as an answer",
      { answer: "AckByTcp", hasNewIncarnation: true },
      ["ReportAnswer"],
      ["ReportAnswer"],
      ["ReportAnswer"]
    ],
    ["reports nothing about a member that is gone", { isGone: true }, [], [], []],
    [
      "does not blame a new incarnation, and probes it for the application",
      { hasNewIncarnation: true },
      [],
      [],
      ["Repeat"]
    ],
    [
      "warns of an unreachable member instead of suspecting it again",
      unreachable,
      ["WarnOfAddress"],
      ["ReportNoAnswer"],
      ["WarnOfAddress", "ReportNoAnswer"]
    ],
    [
      "suspects an unreachable member again after ten minutes, because it may have crashed",
      { ...unreachable, timeSinceRefutation: 10 * minutes },
      suspect,
      ["ReportNoAnswer"],
      suspect
    ],
    [
      "suspects a member that has answered before, although it has just refuted a suspicion",
      { ...unreachable, isNeverReached: false },
      suspect,
      ["ReportNoAnswer"],
      suspect
    ]
  ])("%s", (_, evidence, periodic, check, onDemand) => {
    assert.deepStrictEqual(outcomeOf({ ...failed, ...evidence, kind: "Periodic" }).actions, periodic)
    assert.deepStrictEqual(outcomeOf({ ...failed, ...evidence, kind: "Check" }).actions, check)
    assert.deepStrictEqual(outcomeOf({ ...failed, ...evidence, kind: "OnDemand" }).actions, onDemand)
  })
})

describe("the local health", () => {
  it.each<[title: string, Partial<Evidence>, change: number]>([
    ["stays the same if all relays have sent a nack", {}, 0],
    ["worsens by one for each missing nack", { nacks: 1 }, 2],
    ["worsens by one if no nack can clear this node", { expectedNacks: 0, nacks: 0 }, 1],
    ["worsens also if the target has a new incarnation", { nacks: 0, hasNewIncarnation: true }, 3],
    ["improves after a refusal, although the relays were killed too", { answer: "Refused", nacks: 0 }, -1],
    ["improves after an ack over TCP", { answer: "AckByTcp", nacks: 0 }, -1],
    ["stays the same if the target is gone", { isGone: true, nacks: 0 }, 0],
    ["does not suffer from a failed check", { kind: "Check", nacks: 0 }, 0],
    ["does not suffer from a failed probe of the application", { kind: "OnDemand", nacks: 0 }, 0],
    ["does not gain from an answered check", { kind: "Check", answer: "AckByTcp" }, 0]
  ])("%s", (_, evidence, change) => {
    assert.strictEqual(outcomeOf({ ...failed, ...evidence }).healthChange, change)
  })
})

it.each(["Periodic", "Check", "OnDemand"] as const)(
  "the metric counts each result of a probe of the kind %s",
  (kind) => {
    assert.strictEqual(outcomeOf({ ...failed, kind, answer: "AckByTcp" }).result, "tcp")
    assert.strictEqual(outcomeOf({ ...failed, kind }).result, "failed")
  }
)
