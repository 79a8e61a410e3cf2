import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect, Layer } from "effect"
import { refusal, start, temporaryDirectory } from "../../../../../packages/node/test/nodes.ts"
import * as Settings from "../../../src/internal/node/settings.ts"

const Node = (options?: LeaseNode.Options) =>
  Layer.provideMerge(Lease.layer(), LeaseNode.layer({ host: "127.0.0.1", leaveTimeout: 0, socket: false, ...options }))

it.effect("reads choices in any case, and short durations", () =>
  Effect.gen(function*() {
    const env = { GOSSIP_DISCOVERY: "Kubernetes", GOSSIP_LEASE_STORE: "KUBERNETES ", GOSSIP_LEASE_DURATION: "1m" }
    const settings = yield* Effect.provide(Settings.read({}), ConfigProvider.layer(ConfigProvider.fromEnv({ env })))
    assert.include(settings, { discovery: "kubernetes", leaseStore: "kubernetes", leaseDuration: 60_000 })
  }))

it.live("names the mistake in the folder of the service account", () =>
  Effect.gen(function*() {
    const env = { GOSSIP_DISCOVERY: "kubernetes", GOSSIP_SERVICE_ACCOUNT_DIRECTORY: "~/account" }
    assert.include(yield* refusal(Node(), env), "the path begins with ~")
  }))

it.live("a byte order mark before GOSSIP_CLUSTER does not switch to another table or to other objects", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const env = { "\ufeffGOSSIP_CLUSTER": "shop" }
    const databaseUrl = `sqlite:${directory}/shop.db`
    assert.include(
      yield* refusal(Node({ databaseUrl }), env),
      "used the table gossip_leases, and this node would use the table gossip_leases_shop"
    )
    assert.include(
      yield* refusal(Node({ serviceAccountDirectory: directory }), { ...env, GOSSIP_DISCOVERY: "kubernetes" }),
      "used the objects gossip.*, and this node would use the objects gossip-shop.*"
    )
    yield* start(Node({ databaseUrl, cluster: "shop" }), env)
  }))

it.live("a byte order mark before GOSSIP_DATABASE_URL does not hide the files of a local cluster", () =>
  Effect.gen(function*() {
    const localDirectory = yield* temporaryDirectory
    const env = { "\ufeffGOSSIP_DATABASE_URL": `sqlite:${localDirectory}/shop.db` }
    yield* (yield* start(Node({ localDirectory }), env)).stop
    yield* (yield* start(Node({ localDirectory }))).stop

    const message = yield* refusal(Node({ localDirectory }), env)
    assert.include(message, "GOSSIP_DATABASE_URL follows a byte order mark")
    assert.include(message, "has data that this node would no longer find")
  }))
