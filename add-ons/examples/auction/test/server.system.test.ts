import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, Stream } from "effect"
import { FetchHttpClient, HttpBody, HttpClient, HttpClientResponse } from "effect/http"
import { start } from "../../../../tests/support/processes.ts"

it.live("the auction takes a repeated bid once, and a page resumes after its last event", () =>
  Effect.gen(function*() {
    const directory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const server = yield* start(`${import.meta.dirname}/../main.ts`, [], {
      PORT: "0",
      GOSSIP_LOCAL_DIRECTORY: directory
    })
    const [, url] = yield* server.wrote(/Listening on (\S+)\s/)

    const bid = (key: string, amount: unknown) =>
      HttpClient.post(`${url}/items/lamp/bids`, { body: HttpBody.jsonUnsafe({ key, bidder: "ann", amount }) }).pipe(
        Effect.map(({ status }) => status)
      )
    /** Returns the first line with this start. */
    const read = (start: string, headers = {}) =>
      HttpClientResponse.stream(HttpClient.get(`${url}/items/lamp/live`, { headers })).pipe(
        Stream.decodeText,
        Stream.splitLines,
        Stream.filter((line) => line.startsWith(start)),
        Stream.take(1),
        Stream.mkString
      )

    assert.strictEqual(yield* read("data: 1"), "data: 1")
    const statuses = yield* Effect.all([bid("a", 10), bid("a", 10), bid("b", 10), bid("c", "much")])
    assert.deepStrictEqual(statuses, [204, 204, 409, 400])
    const cursor = (yield* read("id: ")).slice("id: ".length)
    yield* bid("d", 20)
    assert.include(yield* read("data: {", { "last-event-id": cursor }), `{"_tag":"Raised","bidder":"ann","amount":20}`)
  }).pipe(Effect.provide([NodeServices.layer, FetchHttpClient.layer])))
