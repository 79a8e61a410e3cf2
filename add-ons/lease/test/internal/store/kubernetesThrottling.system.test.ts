import { Lease, StoreDiscovery } from "@effect-gossip/lease"
import * as KubernetesLeaseStore from "@effect-gossip/lease/KubernetesLeaseStore"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { assert, describe, it } from "@effect/vitest"
import { Clock, Effect, Fiber, FileSystem, Layer } from "effect"
import { HttpClient, HttpClientResponse } from "effect/http"
import { TestClock } from "effect/testing"
import { start } from "../../../../../packages/node/test/nodes.ts"

interface LeaseObject {
  readonly metadata: { readonly name: string; readonly resourceVersion?: string }
}

/** A store whose API server is in memory, and throttles the requests that `isThrottled` chooses by their number. */
const layerStore = (isThrottled: (request: number) => boolean, retryAfter: string) => {
  const objects = new Map<string, LeaseObject>()
  let requests = 0
  const status = (status: number): Response =>
    Response.json({ message: "try again" }, { status, headers: { "retry-after": retryAfter } })
  const answer = (method: string, url: URL, sent: LeaseObject | undefined): Response => {
    requests++
    if (isThrottled(requests)) return status(429)
    if (url.searchParams.has("labelSelector")) return Response.json({ items: [...objects.values()] })
    if (url.searchParams.has("dryRun")) return Response.json({})
    const name = sent?.metadata?.name ?? url.pathname.split("/").at(-1)!
    const stored = objects.get(name)
    if (method !== "POST" && stored === undefined) return status(404)
    if (method === "GET") return Response.json(stored)
    if (method === "DELETE") return Response.json(objects.delete(name))
    if (stored?.metadata.resourceVersion !== sent!.metadata.resourceVersion) return status(409)
    const written = { metadata: { ...sent!.metadata, uid: "uid", resourceVersion: String(requests) } }
    objects.set(name, written)
    return Response.json(written)
  }
  const client = HttpClient.make((request, url) =>
    Effect.sync(() => {
      const sent = request.body._tag === "Uint8Array"
        ? JSON.parse(new TextDecoder().decode(request.body.body))
        : undefined
      return HttpClientResponse.fromWeb(request, answer(request.method, url, sent))
    })
  )
  return Layer.provide(KubernetesLeaseStore.layerWith({ url: "https://127.0.0.1:1", namespace: "shop" }), [
    Layer.succeed(HttpClient.HttpClient, client),
    FileSystem.layerNoop({ readFileString: () => Effect.succeed("token") })
  ])
}

describe("the status 429 of Kubernetes", { timeout: 60_000 }, () => {
  it.live("does not fail the start of a node with discovery and leases, on whichever call it comes", () =>
    Effect.forEach(Array.from({ length: 20 }, (_, index) => index + 1), (throttled) =>
      Effect.gen(function*() {
        const options = { host: "127.0.0.1", port: 0, leaveTimeout: 0, socket: false, discovery: "byo" } as const
        const Node = LeaseNode.layer(options).pipe(
          Layer.provide(StoreDiscovery.layer),
          Layer.provide(layerStore((request) => request === throttled, "1"))
        )
        const { context, readiness } = yield* start(Layer.provideMerge(Lease.layer(), Node), { NODE_ENV: "production" })
        yield* readiness.await
        yield* Effect.provideContext(Lease.withLease("job", Effect.void), context)
      }).pipe(Effect.scoped), { concurrency: 10 }))

  it.effect.each([["3", 3000], ["soon", 1000], ["3600", 10_000]] as const)(
    "with Retry-After: %s delays the start by %s ms",
    ([header, expected]) =>
      Effect.gen(function*() {
        const opening = yield* Layer.build(layerStore((request) => request === 1, header)).pipe(
          Effect.andThen(Clock.currentTimeMillis),
          Effect.forkChild
        )
        // Reading a response needs real time.
        const settle = TestClock.withLive(Effect.sleep(500))
        yield* Effect.all([settle, TestClock.adjust(expected - 1), settle])
        assert.isUndefined(opening.pollUnsafe())
        yield* TestClock.adjust(1)
        assert.strictEqual(yield* Fiber.join(opening), expected)
      })
  )

  it.live("fails the start if it never ends", () =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(Layer.build(layerStore(() => true, "0")))
      assert.include(message, "Kubernetes answered 429: try again")
    }))
})
