import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { recordServerLogs } from "../support/rpcLogs.ts"

const Kind = Schema.Literals(["call", "stream", "member", "fork"])

class Albums extends RpcGroup.make(
  Rpc.make("Album", { payload: { kind: Kind } }),
  Rpc.make("Resize"),
  Rpc.make("Tokens", { success: Schema.Int, stream: true })
) {}

const Handlers = Albums.toLayer(Effect.gen(function*() {
  const pool = (yield* MemberRpc.pool("albums", Albums)).toAny()
  const member = (yield* MemberRpc.client(Albums, { endpoint: "albums" })).to("n0")
  const three = Effect.replicateEffect(pool.Resize(), 3, { concurrency: 3, discard: true })
  const inner = { call: three, fork: three, stream: Stream.runDrain(pool.Tokens()), member: member.Resize() }
  return {
    Album: ({ kind }) => {
      const work = Effect.orDie(Effect.delay(inner[kind], 100))
      return kind === "fork" ? Rpc.fork(work) : work
    },
    Resize: () => Effect.sleep("8 seconds"),
    Tokens: () => Stream.make(1)
  }
}))

/** Starts an outer call at each of these times. Returns the number of log lines after each 5 s. */
const countLines = (kind: typeof Kind.Type, starts: ReadonlyArray<number>): Array<number> => {
  const logs = recordServerLogs()
  const layer = Layer.provide(MemberRpc.layerPool("albums", Albums, { concurrency: 2 }), [Handlers, logs.layer])
  const count = () => logs.lines.filter((line) => line.includes("has waited for a call to its own pool")).length
  return Simulation.runSync({ nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("1 second")
      const pool = yield* sim.on("n0", MemberRpc.pool("albums", Albums))
      for (const at of starts) yield* sim.on("n0", Effect.forkScoped(Effect.delay(pool.toAny().Album({ kind }), at)))
      return yield* Effect.replicateEffect(Effect.map(sim.advance("5 seconds"), count), 5)
    }))
}

describe("a worker with two slots", () => {
  it.each(["call", "stream", "member"] as const)(
    "logs when both have waited for their own pool for 10 s: %s",
    (kind) => {
      assert.deepStrictEqual(countLines(kind, [0, 0]), [0, 0, 1, 1, 1])
    }
  )

  it("logs nothing while one slot works", () => {
    assert.deepStrictEqual(countLines("call", [0]), [0, 0, 0, 0, 0])
  })

  it("logs nothing if the outer handlers fork", () => {
    assert.deepStrictEqual(countLines("fork", [0, 0]), [0, 0, 0, 0, 0])
  })
})
