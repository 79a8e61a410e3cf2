import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Logger, References, Schema, SchemaTransformation } from "effect"
import { ClusterSchema, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import { twoRunners } from "../../support/hosts.ts"

const throwIf = (bad: string) => (text: string): string => {
  if (text === bad) throw new Error("bad text")
  return text
}

const textWith = (decode: string, encode: string) =>
  Schema.String.pipe(
    Schema.decodeTo(Schema.String, SchemaTransformation.transform({ decode: throwIf(decode), encode: throwIf(encode) }))
  )

const Echo = Entity.make("Echo", [
  Rpc.make("Say", {
    payload: { text: textWith("the payload's decoder", "the payload's encoder") },
    success: textWith("the reply's decoder", "the reply's encoder")
  })
])

it.each(["the payload's decoder", "the payload's encoder", "the reply's decoder", "the reply's encoder"])(
  "if %s throws, only its own call fails",
  async (text) => {
    let slowRuns = 0
    const echoes = Echo.toLayer(
      {
        Say: ({ payload }) => {
          if (payload.text === "slow") slowRuns++
          return Effect.as(Effect.sleep(payload.text === "slow" ? 1000 : 0), payload.text)
        }
      },
      { concurrency: 2 }
    )
    const calls = Effect.gen(function*() {
      const echo = (yield* Echo.client)("a")
      const bad = Effect.exit(Effect.delay(echo.Say({ text }), 100))
      return yield* Effect.all([echo.Say({ text: "slow" }), bad], { concurrency: 2 })
    })
    const results = await twoRunners.run(echoes, Effect.timeout(calls, "30 seconds"), Logger.layer([]))
    assert.deepStrictEqual(results.map(([slow]) => slow), ["slow", "slow"])
    assert.strictEqual(slowRuns, 2)
    const failures = results.flatMap(([, bad]) => Exit.isFailure(bad) ? [Cause.pretty(bad.cause)] : [])
    assert.isNotEmpty(failures)
    for (const failure of failures) assert.include(failure, "bad text")
  }
)

it("a persisted call fails if the encoder of its reply throws, and the runner logs that", () => {
  const Stored = Echo.annotateRpcs(ClusterSchema.Persisted, true)
  const lines: Array<string> = []
  const logs = Layer.merge(
    Logger.layer([Logger.make(({ message }) => lines.push(String(message)))]),
    Layer.succeed(References.MinimumLogLevel, "Warn")
  )
  const echoes = Stored.toLayer({ Say: ({ payload }) => Effect.succeed(payload.text) })
  const layer = Layer.provide(ClusterTest.layer(echoes, { persistMessages: true }), logs)
  const say = Effect.flatMap(Stored.client, (echo) => echo("a").Say({ text: "the reply's encoder" }))
  const cause = Simulation.runSync(
    { nodes: 1, layer },
    (sim) => sim.on("n0", say.pipe(Effect.timeout("30 seconds"), Effect.sandbox, Effect.flip))
  )
  assert.include(Cause.pretty(cause), "bad text")
  assert.match(lines.join(), /the reply to Say of Echo\/a.*bad text/)
})
