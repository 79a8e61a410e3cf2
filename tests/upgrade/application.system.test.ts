import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, FileSystem, Layer, Schedule } from "effect"
import { FetchHttpClient, HttpClient } from "effect/http"
import * as Path from "node:path"
import { start } from "../support/processes.ts"

const main = Path.join(import.meta.dirname, "application.ts")

const startNode = Effect.fnUntraced(function*(name: string, seeds = "") {
  const fs = yield* FileSystem.FileSystem
  const client = yield* HttpClient.HttpClient
  const process = yield* start(main, [], {
    GOSSIP_NAME: name,
    GOSSIP_PORT: "0",
    GOSSIP_ADVERTISE: "127.0.0.1",
    GOSSIP_SEEDS: seeds,
    GOSSIP_DIRECTORY: yield* fs.makeTempDirectoryScoped(),
    PORT: "0"
  })
  const [, port] = yield* process.wrote(/Listening on http:[^"]+:(\d+)"/)
  const get = (path: string) =>
    Effect.flatMap(client.get(`http://127.0.0.1:${port}${path}`), (response) => response.text)
  return { ...process, get }
})

/** Repeats a request until its response contains the given string. */
const until = <E>(response: Effect.Effect<string, E>, text: string) =>
  Effect.repeat(response, { until: (body) => body.includes(text), schedule: Schedule.spaced("100 millis") })

describe("the application of the upgrade test", () => {
  it.live(
    "the other processes report a killed process as dead in their logs, /members and /metrics",
    () =>
      Effect.gen(function*() {
        const a = yield* startNode("a")
        const address = /"address":"([^"]+)"/.exec(yield* a.get("/members"))![1]!
        const [b, c] = yield* Effect.all([startNode("b", address), startNode("c", address)], { concurrency: 2 })
        for (const { get } of [a, b, c]) yield* until(get("/metrics"), `status="Alive"} 3`)
        yield* c.signal("SIGKILL")
        for (const { get, wrote } of [a, b]) {
          const [line] = yield* wrote(/^.*member c at \S+ died\b.*$/m)
          const { annotations, level } = JSON.parse(line)
          assert.deepInclude(annotations, { event: "Died", member: "c" })
          assert.strictEqual(level, "INFO")
          assert.include(yield* get("/members"), `"status":"Dead"`)
          assert.match(yield* get("/metrics"), /^gossip_members\{node="\w",status="Dead"\} 1$/m)
        }
      }).pipe(Effect.scoped, Effect.provide(Layer.mergeAll(NodeServices.layer, FetchHttpClient.layer))),
    60_000
  )
})
