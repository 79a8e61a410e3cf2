/** Two releases that use other names in their `Lease` objects would not see each other's leases. */
import { LeaseStore } from "@effect-gossip/lease"
import { expect, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as HttpClient from "effect/http/HttpClient"
import * as HttpClientResponse from "effect/http/HttpClientResponse"
import * as Layer from "effect/Layer"
import { leaseVersion } from "../../../src/internal/store/formatRecord.ts"
import * as KubernetesLeaseStore from "../../../src/KubernetesLeaseStore.ts"
import { leaseFormats } from "../../formats/versions.ts"

it.effect("creates the committed object in Kubernetes", () =>
  Effect.gen(function*() {
    const created: Array<unknown> = []
    // this server finds no object, and accepts each new one
    const client = HttpClient.make((request) =>
      Effect.sync(() => {
        const answer = (body: object, status = 200) =>
          HttpClientResponse.fromWeb(request, new Response(JSON.stringify(body), { status }))
        if (request.url.includes("labelSelector")) return answer({ items: [] })
        if (request.method !== "POST" || request.body._tag !== "Uint8Array") return answer({ message: "missing" }, 404)
        created.push(JSON.parse(new TextDecoder().decode(request.body.body)))
        return answer({ metadata: { name: "gossip.leases", uid: "a", resourceVersion: "1" } })
      })
    )
    const Store = KubernetesLeaseStore.layerWith({ url: "https://kubernetes", namespace: "shop" }).pipe(
      Layer.provide(Layer.succeed(HttpClient.HttpClient, client)),
      Layer.provide(FileSystem.layerNoop({ readFileString: () => Effect.succeed("token") }))
    )
    yield* Effect.provide(LeaseStore.LeaseStore.use((store) => store.compareAndSet("leases", undefined, "{}")), Store)
    expect(created.at(-1)).toMatchObject(leaseFormats[leaseVersion.written]!.kubernetesObject)
  }))
