import { Dashboard } from "@effect-gossip/dashboard"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, type Layer } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { TestClock } from "effect/testing"
import { type Answer, intentHeader } from "../src/internal/answer.ts"
import { overviews } from "./overviews.ts"

const token = "a-token-for-the-tests"
const headers = { authorization: `Bearer ${token}`, [intentHeader]: "1" }
const overview = Effect.succeed(overviews.empty(0))

/** Returns a function that sends a request to the routes of the layer. */
const clientOf = <E, R>(layer: Layer.Layer<never, E, HttpRouter.HttpRouter | R>) =>
  Effect.map(HttpRouter.toHttpEffect(layer), (handler) => (path: string, init: RequestInit = {}) =>
    handler.pipe(
      Effect.provideService(
        HttpServerRequest.HttpServerRequest,
        HttpServerRequest.fromWeb(new Request(`http://localhost${path}`, { headers, ...init }))
      ),
      Effect.map((response) => HttpServerResponse.toWeb(response)),
      Effect.scoped
    ))

const counting = () => {
  const calls = { overview: 0, measure: 0 }
  const source = {
    overview: Effect.andThen(Effect.sync(() => calls.overview++), overview),
    measure: Effect.sync(() => calls.measure++)
  }
  return { calls, source }
}

describe("Dashboard", () => {
  it.effect("refuses an invalid prefix", () =>
    Effect.gen(function*() {
      const { reason } = yield* Effect.flip(clientOf(Dashboard.layerFrom({ overview }, { prefix: "ops/" })))
      assert.strictEqual(reason._tag, "InvalidOption")
    }))

  it.effect("neither reads nor measures for a request without the token", () =>
    Effect.gen(function*() {
      const { calls, source } = counting()
      const send = yield* clientOf(Dashboard.layerFrom(source, { token }))
      for (const [method, path] of [["GET", "overview"], ["POST", "propagation"]] as const) {
        const response = yield* send(`/dashboard/api/${path}`, { method, headers: { [intentHeader]: "1" } })
        assert.strictEqual(response.status, 401)
        assert.match(response.headers.get("www-authenticate")!, /^Bearer/)
      }
      assert.deepStrictEqual(calls, { overview: 0, measure: 0 })
    }))

  it.effect("serves nothing without a token if the listener is not on loopback", () =>
    Effect.gen(function*() {
      const send = yield* clientOf(Dashboard.layerFrom({ overview }))
      for (const path of ["/dashboard", "/dashboard/api/overview"]) assert.strictEqual((yield* send(path)).status, 403)
    }))

  it.effect("does not measure for a request that a plain form can send", () =>
    Effect.gen(function*() {
      const { calls, source } = counting()
      const send = yield* clientOf(Dashboard.layerFrom(source, { token }))
      const { authorization } = headers
      const { status } = yield* send("/dashboard/api/propagation", { method: "POST", headers: { authorization } })
      assert.deepStrictEqual([status, calls.measure], [400, 0])
    }))

  it.effect("shares an overview for half a second, and a measurement for one second", () =>
    Effect.gen(function*() {
      const { calls, source } = counting()
      const send = yield* clientOf(Dashboard.layerFrom(source, { token }))
      for (let step = 0; step < 20; step++) {
        yield* send("/dashboard/api/overview")
        yield* send("/dashboard/api/propagation", { method: "POST" })
        yield* TestClock.adjust(100)
      }
      assert.deepStrictEqual(calls, { overview: 4, measure: 2 })
    }))

  it.effect("answers a page although another page has given up the shared request", () =>
    Effect.gen(function*() {
      const send = yield* clientOf(Dashboard.layerFrom({ overview: Effect.delay(overview, 100) }, { token }))
      const first = yield* Effect.forkChild(send("/dashboard/api/overview"), { startImmediately: true })
      const second = yield* Effect.forkChild(send("/dashboard/api/overview"), { startImmediately: true })
      yield* TestClock.adjust(50)
      yield* Fiber.interrupt(first)
      yield* TestClock.adjust(200)
      assert.strictEqual((yield* Fiber.join(second)).status, 200)
    }))

  it.effect("passes on the message of a failed source", () =>
    Effect.gen(function*() {
      const send = yield* clientOf(Dashboard.layerFrom({ overview: Effect.fail({ message: "no node" }) }, { token }))
      const response = yield* send("/dashboard/api/overview")
      assert.deepStrictEqual([response.status, yield* Effect.promise(() => response.text())], [503, "no node"])
    }))

  it.effect("releases the resources of its source after each run", () =>
    Effect.gen(function*() {
      let released = 0
      const acquire = Effect.addFinalizer(() => Effect.sync(() => released++))
      const source = { overview: Effect.andThen(acquire, overview), measure: acquire }
      const send = yield* clientOf(Dashboard.layerFrom(source, { token }))
      yield* send("/dashboard/api/overview")
      yield* send("/dashboard/api/propagation", { method: "POST" })
      assert.strictEqual(released, 2)
    }))

  it("shows all members from one node, with the measurement that a page has requested", async () => {
    const response = Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.andThen(
        sim.until(sim.isAgreed, { atMost: "5 seconds" }),
        sim.on(
          "n0",
          Effect.scoped(
            Effect.flatMap(
              clientOf(Dashboard.layer({ token })),
              (send) =>
                Effect.andThen(send("/dashboard/api/propagation", { method: "POST" }), send("/dashboard/api/overview"))
            )
          )
        )
      ))
    const { overview: { reports } }: Answer = await response.json()
    assert.deepStrictEqual(reports.map(({ document }) => document.name), ["n0", "n1", "n2"])
    assert.deepStrictEqual(reports[0]!.document.propagation.map(({ reached }) => reached), [2])
  })
})
