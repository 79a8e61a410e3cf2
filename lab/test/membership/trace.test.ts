import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { runCommand } from "../support/runCommand.ts"

/** The steps that `docs/concepts.md` describes for each protocol. */
const steps = {
  "cluster-bus": [
    "c → a  connects",
    "c → a  MEET",
    "a → c  PONG, with all members",
    "c → a  PING",
    "a → b  PING, introduces c",
    "b → c  PING",
    "c → b  PONG",
    "c → b  PING",
    "b → c  PONG",
    "c crashes",
    "c is PFAIL",
    "at b   c died",
    "b → a  FAIL",
    "at a   c died"
  ],
  swim: ["c crashes", "→ c  ping", "ping-req", "c suspected", "c died"],
  heartbeat: ["c crashes", "φ of c is 0.", "φ of c is 7.", "c suspected", "c died"]
}

// with another seed, the nodes act in another order than the document describes
describe("pnpm lab trace", { tags: "pinned-seed" }, () => {
  for (const [protocol, expected] of Object.entries(steps)) {
    it.live(`shows the steps of ${protocol} in their order`, () =>
      Effect.gen(function*() {
        const { stdout } = yield* runCommand("trace", "--membership", protocol)
        assert.match(stdout, /^\w+: node c joins.*\nRead downwards[^]*seconds +nodes/)
        assert.match(stdout, new RegExp(expected.map((step) => step.replace(".", "\\.")).join("[^]*")))
        assert.notMatch(stdout, /\nc crashes[^]*c →/)
      }))
  }
})
