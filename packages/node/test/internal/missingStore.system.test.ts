/** The starts without `NODE_ENV` in which a node has to wait for other nodes. */
import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { afterEach, assert, beforeEach, it, vi } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema } from "effect"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Boolean }) {}

const Main = Layer.suspend(() =>
  Layer.fresh(Gossip.provideNode(Flags.layer, NodeGossip.layer({ socket: false, leaveTimeout: "2 seconds" })))
)

const remedies = /NODE_ENV=development.*GOSSIP_DIRECTORY.*GOSSIP_IN_MEMORY=true/
const shortJoin = { GOSSIP_JOIN_TIMEOUT: "2 seconds" }

/** The variables of a node that is the only seed. */
const onlySeed = Effect.map(freePort, (port) => ({
  GOSSIP_HOST: "127.0.0.1",
  GOSSIP_PORT: String(port),
  GOSSIP_SEEDS: `127.0.0.1:${port}`
}))

beforeEach(() => {
  vi.stubEnv("NODE_ENV", undefined)
})
afterEach(() => {
  vi.unstubAllEnvs()
})

it.live("three nodes that start together are all refused", () =>
  Effect.gen(function*() {
    const env = { ...shortJoin, GOSSIP_LOCAL_DIRECTORY: yield* temporaryDirectory }
    const messages = yield* Effect.replicateEffect(refusal(Main, env), 3, { concurrency: 3 })
    for (const message of messages) assert.match(message, remedies)
  }))

it.live("the only seed restarts, and gets the data of a member that contacts it", () =>
  Effect.gen(function*() {
    const env = yield* onlySeed
    const seed = yield* start(Main, { ...env, GOSSIP_IN_MEMORY: "true" })
    yield* Context.get(seed.context, Flags).set("sale", true)
    const member = yield* start(Main, { ...env, GOSSIP_PORT: "0" })
    yield* member.readiness.await
    yield* seed.stop

    const restarted = yield* start(Main, env)
    yield* restarted.readiness.await
    assert.deepStrictEqual(yield* Context.get(restarted.context, Flags).get("sale"), Option.some(true))
  }))

it.live("the only seed is refused if no member contacts it", () =>
  Effect.gen(function*() {
    assert.match(yield* refusal(Main, { ...yield* onlySeed, ...shortJoin }), remedies)
  }))

it.live("a script with a wrong seed is refused with the cause", () =>
  Effect.gen(function*() {
    const message = yield* refusal(Main, { ...yield* onlySeed, ...shortJoin, GOSSIP_PORT: "0" })
    assert.match(message, /It has not joined, because it has found no cluster at 127\.0\.0\.1/)
  }))
