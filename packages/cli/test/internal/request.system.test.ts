import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { run } from "../run.ts"

it.live("doctor does not suggest a longer timeout if nothing listens", () =>
  Effect.gen(function*() {
    const { err } = yield* run("doctor", "--url", `http://127.0.0.1:${yield* freePort}`)
    assert.include(err, "nothing listens there")
    assert.notInclude(err, "--timeout")
  }))
