/**
 * A real Prometheus evaluates `docs/alerts.yaml` against running clusters, with one job and one fault for each. The
 * test changes only the durations of the rules: a minute becomes a second.
 */
import { type Gossip, Readiness } from "@effect-gossip/core"
import { assert } from "@effect/vitest"
import { Effect, References, Schedule, type Scope } from "effect"
import { monitorEventLoopDelay } from "node:perf_hooks"
import { read } from "../support/layout.ts"
import * as Prometheus from "../support/servers/prometheus.ts"
import * as Cluster from "./cluster.ts"

const text = read("docs/alerts.yaml")
export const names = Array.from(text.matchAll(/- alert: (\w+)/g), ([, name]) => name!)

/** A test in `add-ons/tests` fires these alerts. */
export const alertsOfAddOns = ["GossipNodeError", "GossipLeasesLost", "GossipShardsWithoutOwner"]

/** Text without the gap that an unknown label leaves, and without the error of a template. */
const sentences = /^[^\s<]+( [^\s<.][^\s<]*)+\.$/

export interface Scenario extends Cluster.Options {
  /** The names of the alerts that the fault causes, each with its `kind` if it has one. */
  readonly alerts: ReadonlyArray<string>
  readonly fault: (nodes: ReadonlyArray<Cluster.Node>) => Effect.Effect<unknown, Gossip.GossipError, Scope.Scope>
}

/** This fault affects all nodes, because they share the process of the test. */
const stalls = Effect.repeat(
  Effect.sync(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1200)),
  Schedule.spaced(1200)
)

/** Repeats a check until it returns nothing, and fails with the rest after a minute. */
const awaitNone = <E>(title: string, missing: Effect.Effect<ReadonlyArray<unknown>, E>) =>
  Effect.repeat(missing, { until: (rest) => rest.length === 0, schedule: Schedule.spaced(500), times: 120 }).pipe(
    Effect.map((rest) => assert.deepStrictEqual(rest, [], title))
  )

interface Options {
  readonly scenarios: Record<string, Scenario>
  /** The names of all alerts that must fire. */
  readonly alerts: ReadonlyArray<string>
  /** A query that has results as long as the application is starting. */
  readonly whileStarting?: string
}

/** Checks that no alert fires in the healthy clusters, and that each fault then fires its alerts. */
export const checkAlerts = Effect.fnUntraced(
  function*({ alerts, scenarios, whileStarting }: Options) {
    const clusters = yield* Effect.forEach(
      Object.entries(scenarios),
      ([job, scenario]) => Effect.map(Cluster.start(scenario), (nodes) => ({ ...scenario, job, nodes }))
    )
    const nodes = clusters.flatMap((cluster) => cluster.nodes)
    for (const { services } of nodes) yield* Effect.provideContext(Readiness.Readiness.use((_) => _.await), services)
    const prometheus = yield* Prometheus.start(
      text.replaceAll(/(?<=\[|for: )(\d+)m\b/g, "$1s"),
      new Map(clusters.map(({ job, nodes }) => [job, nodes.map(({ http }) => http)]))
    )
    const fired = (within: string) =>
      Effect.map(
        prometheus.query(`count_over_time(ALERTS{alertstate="firing"}[${within}])`),
        (all) => all.map(({ alertname, job, kind }) => `${job}: ${alertname} ${kind ?? ""}`.trim())
      )
    const awaitAlerts = (expected: ReadonlyArray<string>) => {
      const missing = new Set(expected)
      const check = Effect.gen(function*() {
        for (const alert of yield* fired("10s")) missing.delete(alert)
        for (const { annotations } of (yield* prometheus.rules).flatMap(({ alerts }) => alerts)) {
          assert.match(annotations["summary"]!, sentences)
          assert.match(annotations["remedy"]!, sentences)
        }
        return [...missing]
      })
      return awaitNone("missing alerts", check)
    }

    const delays = monitorEventLoopDelay()
    delays.enable()
    const unscraped = Effect.map(
      prometheus.query("up == 1"),
      (up) => nodes.map(({ http }) => http).filter((http) => !up.some(({ instance }) => instance === http))
    )
    yield* awaitNone("nodes that Prometheus does not scrape", unscraped)
    if (whileStarting !== undefined) yield* awaitNone("the start of the application", prometheus.query(whileStarting))
    // the start takes a few seconds, which are minutes for the shortened rules. So only the last 12 s count
    yield* Effect.sleep("14 seconds")
    delays.disable()
    // on an overloaded machine, this process really stalls
    const isTrue = (alert: string) => alert.endsWith("GossipEventLoopStalls") && delays.max > 250e6
    assert.deepStrictEqual((yield* fired("12s")).filter((alert) => !isTrue(alert)), [], "alerts of healthy clusters")

    for (const { fault, nodes } of clusters) yield* fault(nodes)
    yield* awaitAlerts(clusters.flatMap(({ alerts, job }) => alerts.map((alert) => `${job}: ${alert}`)))
    yield* Effect.scoped(
      Effect.andThen(Effect.forkScoped(stalls), awaitAlerts([`${clusters.at(-1)!.job}: GossipEventLoopStalls`]))
    )

    const rules = yield* prometheus.rules
    assert.includeMembers([...new Set((yield* fired("1h")).map((alert) => alert.split(" ")[1]))], [...alerts])
    for (const { health, name, query } of rules) {
      assert.strictEqual(health, "ok", name)
      if (!alerts.includes(name)) continue
      for (const [selector] of query.matchAll(/gossip_\w+(\{[^}]*\})?/g)) {
        assert.isNotEmpty(yield* prometheus.query(`last_over_time(${selector}[1h])`), `${name}: ${selector}`)
      }
    }
  },
  Effect.scoped,
  Effect.provideService(References.MinimumLogLevel, "Fatal")
)
