import { assert, it } from "@effect/vitest"
import { connectFailure } from "../../src/internal/errors.ts"

it.each(["EMFILE", "ENFILE"])("a connection that fails with %s names the open files as its cause", (code) => {
  const cause = Object.assign(new Error(`connect ${code}`), { code })
  assert.include(connectFailure("10.0.0.1:7946", cause).message, "too many open files")
})
