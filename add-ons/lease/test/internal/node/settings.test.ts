import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect, Layer } from "effect"
import * as Fs from "node:fs"
import { refusal, temporaryDirectory } from "../../../../../packages/node/test/nodes.ts"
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

it.live("refuses a GOSSIP_CLUSTER that contradicts the option before it opens the database", () =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const env = { GOSSIP_CLUSTER: "shop-staging", GOSSIP_DATABASE_URL: `sqlite:${directory}/shop.db` }
    assert.include(yield* refusal(Node({ cluster: "shop" }), env), `GOSSIP_CLUSTER is "shop-staging"`)
    assert.isEmpty(Fs.readdirSync(directory))
  }))
