import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schedule } from "effect"
import { FetchHttpClient } from "effect/http"
import * as Path from "node:path"
import * as Cluster from "./cluster.ts"

const main = Path.join(import.meta.dirname, "application.ts")

/** Repeats a request until its response contains the given string. */
const until = <E, R>(response: Effect.Effect<string, E, R>, text: string) =>
  Effect.repeat(response, { until: (body) => body.includes(text), schedule: Schedule.spaced("100 millis") })

describe("the application of the upgrade test", () => {
  it.live(
    "the other processes report a killed process as dead in their logs, /members and /metrics",
    () =>
      Effect.gen(function*() {
        const names = ["a", "b", "c"]
        const cluster = yield* Cluster.make(names)
        const nodes = yield* Effect.forEach(names, (name) => cluster.start(name, main), { concurrency: "unbounded" })
        for (const node of nodes) yield* until(Cluster.request(node, "GET", "/metrics"), `status="Alive"} 3`)
        yield* nodes[2]!.signal("SIGKILL")
        for (const node of nodes.slice(0, 2)) {
          const get = (path: string) => Cluster.request(node, "GET", path)
          const [line] = yield* node.wrote(/^.*member c at \S+ died\b.*$/m)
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
