import { assert, describe, it } from "@effect/vitest"
import { type LaggingMember, NotStable, ReplicaFull } from "../../src/replication/errors.ts"

const message = (count: number | undefined, lagging: ReadonlyArray<LaggingMember>) =>
  new NotStable({ collection: "flags", timeout: 500, count, lagging }).message.split("; ")[1]

describe("NotStable", () => {
  it("names the members that may lack the write, with the reason", () => {
    assert.strictEqual(message(undefined, []), "some members have not answered yet")
    assert.strictEqual(message(1, [{ node: "a", reason: "Behind" }]), "members that may lack it: a")
    assert.strictEqual(
      message(5, [{ node: "a", reason: "Refusing" }, { node: "b", reason: "NotOpen" }]),
      "members that may lack it: a (it refuses writes), b (it has not opened it), 3 more"
    )
  })
})

describe("ReplicaFull", () => {
  it.each([["keys", "maxKeys"], ["bytes", "maxBytes"]] as const)(
    "names the option that limits the %s",
    (what, option) => {
      assert.include(new ReplicaFull({ collection: "flags", what, limit: 100 }).message, `raise ${option}`)
    }
  )
})
