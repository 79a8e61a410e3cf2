/** Starts a Prometheus server for a test. Prometheus must be installed on the system. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem, Schedule, Schema } from "effect"
import { FetchHttpClient, HttpClient, HttpClientResponse } from "effect/http"
import { spawnSync } from "node:child_process"
import { isInstalled, startCommand } from "../processes.ts"
import { freePort } from "./freePort.ts"

/** Whether tests that need a server are skipped. In CI they fail instead. */
export const isSkipped = process.env["CI"] === undefined && !isInstalled("prometheus")

/** Runs `promtool check metrics` on a page of metrics, and returns its exit status and its complaints. */
export const checkMetrics = (page: string) => {
  const { error, status, stderr, stdout } = spawnSync("promtool", ["check", "metrics"], {
    input: page,
    encoding: "utf8"
  })
  if (error !== undefined) throw error
  return { status, complaints: stdout + stderr }
}

const Labels = Schema.Record(Schema.String, Schema.String)

const Rules = Schema.Struct({
  groups: Schema.Array(Schema.Struct({
    rules: Schema.Array(Schema.Struct({
      name: Schema.String,
      query: Schema.String,
      health: Schema.String,
      alerts: Schema.Array(Schema.Struct({ annotations: Labels }))
    }))
  }))
})

const Series = Schema.Struct({ result: Schema.Array(Schema.Struct({ metric: Labels })) })

/**
 * Starts a server that scrapes and evaluates twice per second, until the scope closes.
 *
 * @param rules the text of a rule file
 * @param jobs the addresses of the targets, by job
 */
export const start = Effect.fnUntraced(function*(rules: string, jobs: ReadonlyMap<string, ReadonlyArray<string>>) {
  const fs = yield* FileSystem.FileSystem
  const client = HttpClient.filterStatusOk(yield* HttpClient.HttpClient)
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-prometheus-" })
  const address = `127.0.0.1:${yield* freePort}`
  yield* fs.writeFileString(`${folder}/rules.yaml`, rules)
  yield* fs.writeFileString(
    `${folder}/prometheus.yaml`,
    JSON.stringify({
      global: { scrape_interval: "500ms", evaluation_interval: "500ms" },
      rule_files: ["rules.yaml"],
      scrape_configs: Array.from(jobs, ([job, targets]) => ({ job_name: job, static_configs: [{ targets }] }))
    })
  )
  const server = yield* startCommand("prometheus", [
    `--config.file=${folder}/prometheus.yaml`,
    `--storage.tsdb.path=${folder}/data`,
    `--web.listen-address=${address}`,
    "--log.level=error"
  ])
  const ready = Effect.retry(client.get(`http://${address}/-/ready`), { schedule: Schedule.spaced(200), times: 300 })
  yield* Effect.raceFirst(ready, server.failure)

  const get = <A>(path: string, data: Schema.Codec<A, unknown>, urlParams = {}) =>
    client.get(`http://${address}/api/v1/${path}`, { urlParams }).pipe(
      Effect.flatMap(HttpClientResponse.schemaBodyJson(Schema.Struct({ data }))),
      Effect.map((body) => body.data)
    )

  return {
    /** Returns the rules, each with its pending and firing alerts. */
    rules: Effect.map(get("rules", Rules), ({ groups }) => groups.flatMap((group) => group.rules)),
    /** Returns the labels of the series that match a query. */
    query: (query: string) =>
      Effect.map(get("query", Series, { query }), ({ result }) => result.map(({ metric }) => metric))
  }
}, Effect.provide([NodeServices.layer, FetchHttpClient.layer]))
