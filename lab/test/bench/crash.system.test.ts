import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { fileURLToPath } from "node:url"
import { killOne } from "../../src/bench/crash/measure.ts"

const program = fileURLToPath(new URL("../../src/bench/crash/process.ts", import.meta.url))

// The benchmark holds the target. This test only needs a time that no suspicion timeout allows.
it.live("after kill -9, two other processes declare the member dead without a suspicion timeout", () =>
  Effect.map(killOne(program, 3), (millis) => assert.isBelow(millis, 4500)))
