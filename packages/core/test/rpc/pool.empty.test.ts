import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Scope } from "effect"
import { Jobs, type Pool, simulatePool, submit } from "../support/pools.ts"

const job = { id: 0, millis: 0 }

describe("a call for which no member passes the filter", () => {
  it("asks the filter only once more, at the end of its wait", () =>
    simulatePool(
      { workers: 1 },
      Effect.fnUntraced(function*(sim) {
        const start = sim.now()
        const askedAt = new Set<number>()
        const isLate = (): boolean => {
          askedAt.add(Math.round((sim.now() - start) / 100) / 10)
          return sim.now() - start > 2000
        }
        const failures = yield* submit(sim, { count: 1, call: (pool) => pool.toAny(isLate).Run(job) })
        assert.deepStrictEqual(yield* Fiber.join(failures), [])
        assert.deepStrictEqual([...askedAt], [0, 5])
      })
    ))

  it("goes to a new member as soon as that has entered the pool", () =>
    simulatePool(
      { workers: 1 },
      Effect.fnUntraced(function*(sim, runs) {
        const call = (pool: Pool) => Effect.timeout(pool.toAny(({ id }) => id === "w1").Run(job), "3 seconds")
        const failures = yield* submit(sim, { count: 1, call })
        yield* sim.advance("1 second")
        yield* sim.join("w1")
        assert.deepStrictEqual(yield* Fiber.join(failures), [])
        assert.deepStrictEqual(runs.at("w1"), [0])
      })
    ))

  it.each([["client", "the client was closed"], ["node", "stopped"]])(
    "fails as soon as its %s ends",
    (what, cause) =>
      simulatePool(
        { workers: 1 },
        Effect.fnUntraced(function*(sim) {
          const scope = yield* Scope.fork(yield* Effect.scope)
          const pool = yield* sim.on("web", Scope.provide(MemberRpc.pool("jobs", Jobs), scope))
          const error = yield* Effect.forkChild(Effect.flip(pool.toAny(() => false).Run(job)))
          const start = sim.now()
          yield* sim.advance(150)
          yield* what === "client" ? Scope.close(scope, Exit.void) : sim.stop("web")
          assert.include(String(yield* Fiber.join(error)), cause)
          assert.isBelow(sim.now() - start, what === "client" ? 160 : 3000)
        })
      )
  )
})
