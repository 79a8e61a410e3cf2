import { assert, describe, it } from "@effect/vitest"
import { Numbering } from "../../../src/broadcast/internal/order/numbering.ts"
import { Sequence } from "../../../src/broadcast/internal/order/sequence.ts"
import * as Plant from "../../planted/plant.ts"
import { search } from "./orderSearch.ts"

it.each([0, 1, 2])("no message is reordered, repeated or silently lost, with seed %i", (seed) => {
  assert.isUndefined(search(seed))
})

/** Makes a method of a sequence run with a changed follower. */
const withFollower = (name: "add" | "giveUp", change: Partial<Sequence["follower"]>) =>
  Plant.method(Sequence.prototype, name, (sound) =>
    function(this: Sequence, ...input: Array<never>) {
      Object.assign(this.follower, change)
      Reflect.apply(sound, this, input)
    })

const oneSession = Plant.method(Numbering.prototype, "header", (sound) =>
  function(this: Numbering, topic) {
    Object.assign(this.kept, { session: 0 })
    return sound.call(this, topic)
  })

describe("the search finds a planted bug", () => {
  it.each([
    ["no batch is held back", withFollower("add", { isOrdered: false }), /reordered|silent loss/],
    ["a gap is not reported", withFollower("giveUp", { onGap: () => {} }), /silent loss/],
    ["the latest number is not told", Plant.method(Numbering.prototype, "unconfirmed", () => function*() {}), /silent/],
    ["a restart keeps the session", oneSession, /silent loss/]
  ])("%s", (_, plant, problem) => {
    let found: string | undefined
    for (let seed = 0; seed < 30 && found === undefined; seed++) {
      found = Plant.during(plant, () => search(seed))
      if (found) console.log(_, seed)
    }
    assert.match(found ?? "nothing", problem)
  }, 120_000)
})
