/** The metrics follow the conventions of Prometheus, as its own linter `promtool` checks them. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, References, Schedule } from "effect"
import { FetchHttpClient, HttpClient } from "effect/http"
import { globSync } from "node:fs"
import { read } from "../support/layout.ts"
import { root } from "../support/processes.ts"
import * as Prometheus from "../support/servers/prometheus.ts"
import * as Cluster from "./cluster.ts"

const accepted = { status: 0, complaints: "" }

describe.skipIf(Prometheus.isSkipped)("promtool", () => {
  it.live("accepts `/metrics` of a running node", () =>
    Effect.gen(function*() {
      const nodes = yield* Cluster.start({ nodes: 2 })
      const scrape = (node: Cluster.Node) =>
        Effect.flatMap(HttpClient.get(`http://${node.http}/metrics`), (response) => response.text)
      // The histogram appears after the first canary. By then, the nodes have also counted probes and rumors.
      const pages = yield* Effect.repeat(Effect.forEach(nodes, scrape), {
        until: (pages) => pages.some((page) => page.includes("gossip_propagation_seconds_bucket")),
        schedule: Schedule.spaced("200 millis")
      })
      for (const page of pages) assert.deepStrictEqual(Prometheus.checkMetrics(page), accepted)
    }).pipe(Effect.provide(FetchHttpClient.layer), Effect.provideService(References.MinimumLogLevel, "Fatal")))

  it("accepts the name of each declared metric, also if it appears only after a fault or with an add-on", () => {
    const sources = globSync("{packages,add-ons}/*/src/**/*.ts", { cwd: root }).map((file) => read(file)).join("\n")
    const declarations = sources.matchAll(/Metric\.(counter|gauge|histogram)\(\s*"(\w+)"/g)
    const page = Array.from(declarations, ([, type, name]) => {
      const series = type === "histogram" ? `${name}_count` : name
      return `# HELP ${name} Any text\n# TYPE ${name} ${type}\n${series} 0\n`
    }).join("")
    assert.include(page, "gossip_protocol_restarts_total")
    assert.deepStrictEqual(Prometheus.checkMetrics(page), accepted)
    // promtool knows `ms` and `milliseconds` as wrong units, but not Effect's spelling.
    assert.notInclude(page, "millis")
  })
})
