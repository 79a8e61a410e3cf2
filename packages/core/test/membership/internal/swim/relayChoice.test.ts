import { assert, describe, it } from "@effect/vitest"
import { RelayChoice } from "../../../../src/membership/internal/swim/relayChoice.ts"
import { fakeMember, namesOf, setStatus } from "./fakeMembers.ts"

type Name = "target" | "other" | "a" | "b" | "c" | "x" | "y"

/** An ack of a member, and the relay that has forwarded it, if any. */
type Ack = readonly [from: Name, relay?: Name]

interface Case {
  readonly acks?: ReadonlyArray<Ack>
  readonly suspected?: Name
  readonly forgotten?: Name
  readonly count?: number
}

/** Returns the relays for `target`. The random choice takes the first eligible members in the order of `names`. */
const relaysOf = ({ acks = [], count = 3, forgotten, suspected }: Case): string => {
  const names: ReadonlyArray<Name> = ["target", "a", "b", "c", "x", "y", "other"]
  const members = names.map(fakeMember)
  const named = (name: Name) => members[names.indexOf(name)]!
  const choice = new RelayChoice({ choosePeers: (count, isEligible) => members.filter(isEligible!).slice(0, count) })
  for (const [from, relay] of acks) choice.onAck(named(from), relay && named(relay))
  if (suspected !== undefined) setStatus(named(suspected), "Suspect")
  if (forgotten !== undefined) choice.forget(named(forgotten))
  return namesOf(choice.choose(named("target"), count))
}

describe("the choice of relays", () => {
  const acks: ReadonlyArray<Ack> = [["target", "x"], ["other", "y"]]

  it.each<[title: string, Case, relays: string]>([
    ["takes random members other than the target", {}, "a b c"],
    ["leaves out a suspect", { suspected: "a" }, "b c x"],
    ["prefers the last relay of the target, and then the last relay of any member", { acks }, "x y a"],
    ["asks no relay twice", { acks: [["target", "a"]] }, "a b c"],
    ["asks no more relays than the option allows", { acks, count: 1 }, "x"],
    ["does not prefer a relay that is suspected now", { acks, suspected: "x" }, "y a b"],
    ["does not ask the target, although it was the last relay", { acks: [["other", "target"]] }, "a b c"],
    ["drops the relay of a target that answers directly again", { acks: [...acks, ["target"]] }, "y a b"],
    ["drops the relay of a removed target", { acks, forgotten: "target" }, "y a b"],
    ["drops a removed member as the relay of the target", { acks, forgotten: "x" }, "y a b"],
    ["drops a removed member as the last relay", { acks, forgotten: "y" }, "x a b"]
  ])("%s", (_, input, relays) => {
    assert.strictEqual(relaysOf(input), relays)
  })
})
