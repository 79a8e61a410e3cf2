import { Defect, NotStarted } from "@effect-gossip/testkit/Simulation"
import { assert, it } from "vitest"

const cause = new Error("no answer from postgres://ann:hunter2@db")

it.each([
  new NotStarted({ name: "n0", cause }),
  new Defect({ source: "a listener", at: 0, cause })
])("the message of $_tag hides a password in its cause", ({ message }) => {
  assert.include(message, "no answer from postgres://<redacted>@db")
})
