import * as KubernetesLeaseStore from "@effect-gossip/lease/KubernetesLeaseStore"
import { LeaseStore, maxValueSize } from "@effect-gossip/lease/LeaseStore"
import * as LeaseStoreSuite from "@effect-gossip/lease/LeaseStoreSuite"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as NodeHttpClient from "@effect/platform-node/NodeHttpClient"
import { assert, describe, it } from "@effect/vitest"
import { ConfigProvider, Context, Effect, FileSystem, Layer, Option } from "effect"
import { TestClock } from "effect/testing"
import { readFileSync, writeFileSync } from "node:fs"
import * as Kubernetes from "../servers/kubernetes.ts"
import { shareServer } from "../servers/shareServer.ts"

describe.skipIf(Kubernetes.isSkipped)("Kubernetes", { timeout: 60_000 }, () => {
  const server = shareServer(Kubernetes.start)
  const Client = Layer.unwrap(Effect.map(server, ({ layerHttpClient }) => layerHttpClient))
  let namespaces = 0
  const account = (verbs?: ReadonlyArray<string>) =>
    Effect.flatMap(server, ({ account }) => account(`test-${namespaces++}`, verbs))
  const layer = (options: KubernetesLeaseStore.Options, client = Client) =>
    Layer.provide(KubernetesLeaseStore.layerWith(options), [client, NodeFileSystem.layer])
  const open = <E>(layer: Layer.Layer<LeaseStore, E>) => Effect.map(Layer.build(layer), Context.get(LeaseStore))

  LeaseStoreSuite.suite("as a lease store", { storage: Effect.map(account(), (options) => layer(options)) })

  it.live("needs no options in a pod", () =>
    Effect.gen(function*() {
      const { namespace, tokenFile, url } = yield* account()
      const files: Record<string, string> = {
        "/var/run/secrets/kubernetes.io/serviceaccount/namespace": namespace,
        "/var/run/secrets/kubernetes.io/serviceaccount/token": readFileSync(tokenFile, "utf8")
      }
      const env = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: new URL(url).port }
      const store = yield* open(Layer.provide(KubernetesLeaseStore.layer, [
        Client,
        FileSystem.layerNoop({ readFileString: (path) => Effect.succeed(files[path]!) }),
        ConfigProvider.layer(ConfigProvider.fromEnv({ env }))
      ]))
      assert.deepStrictEqual(yield* store.list, [])
    }))

  it.live("replaces a record of the largest size, even if JSON must escape each character", () =>
    Effect.gen(function*() {
      const store = yield* open(layer(yield* account()))
      const version = Option.getOrThrow(yield* store.compareAndSet("leases", undefined, "<".repeat(maxValueSize)))
      const quotes = `"`.repeat(maxValueSize)
      yield* store.compareAndSet("leases", version, quotes)
      assert.isTrue((yield* store.list)[0]?.value === quotes)
    }))

  it.live("keeps stores with different names apart", () =>
    Effect.gen(function*() {
      const options = yield* account()
      for (const name of ["chat", "shop"]) {
        const store = yield* open(layer({ ...options, name }))
        yield* store.compareAndSet("key", undefined, name)
        assert.deepStrictEqual((yield* store.list).map(({ value }) => value), [name])
      }
    }))

  it.live("does not start if the objects have a newer format version", () =>
    Effect.gen(function*() {
      const options = yield* account()
      const store = yield* open(layer(options))
      yield* store.compareAndSet("format", undefined, "99")
      const { message } = yield* Effect.flip(open(layer(options)))
      assert.include(message, "the Lease objects gossip.* has the format version 99")
    }))

  it.live.each(Kubernetes.leaseVerbs)("does not start without the right to %s", (verb) =>
    Effect.gen(function*() {
      const options = yield* account(Kubernetes.leaseVerbs.filter((other) => other !== verb))
      const { message } = yield* Effect.flip(open(layer(options)))
      assert.include(message, `cannot ${verb} resource`)
      assert.include(message, `a Role in the namespace ${options.namespace}`)
    }))

  it.live("names the certificate that the client must trust", () =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(open(layer(yield* account(), NodeHttpClient.layerNodeHttp)))
      assert.include(message, "serviceaccount/ca.crt")
    }))

  it.effect("reads its token again after a minute, and after a refusal", () =>
    Effect.gen(function*() {
      const options = yield* TestClock.withLive(account())
      const store = yield* open(layer(options))
      const token = readFileSync(options.tokenFile)
      writeFileSync(options.tokenFile, "expired")
      yield* TestClock.adjust("1 minute")
      assert.include((yield* Effect.flip(store.list)).message, `Check the token in ${options.tokenFile}`)
      writeFileSync(options.tokenFile, token)
      assert.deepStrictEqual(yield* store.list, [])
    }))
})
