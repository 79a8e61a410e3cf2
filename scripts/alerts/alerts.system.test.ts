/**
 * A real Prometheus evaluates `deploy/alerts.yaml` against running clusters, with one job and one fault for each. The
 * test changes only the durations of the rules: a minute becomes a second.
 */
import { Readiness } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { Effect, References, Schedule, type Scope, Stream } from "effect"
import * as fs from "node:fs"
import * as Prometheus from "../servers/prometheus.ts"
import * as Cluster from "./cluster.ts"

const read = (file: string) => fs.readFileSync(new URL(`../../${file}`, import.meta.url), "utf8")
const text = read("deploy/alerts.yaml")
const names = Array.from(text.matchAll(/- alert: (\w+)/g), ([, name]) => name!)

interface Scenario extends Cluster.Options {
  /** The names of the alerts that the fault causes, each with its `kind` if it has one. */
  readonly alerts: ReadonlyArray<string>
  readonly fault: (nodes: ReadonlyArray<Cluster.Node>) => Effect.Effect<unknown, unknown, Scope.Scope>
}

const set = (nodes: ReadonlyArray<Cluster.Node>, faults: Partial<Cluster.Node["faults"]>) =>
  Effect.sync(() => nodes.forEach((node) => Object.assign(node.faults, faults)))

const scenarios: Record<string, Scenario> = {
  "even-split": {
    nodes: 2,
    alerts: ["GossipClusterSplit"],
    fault: (nodes) => set(nodes, { cutOff: nodes.map(({ address }) => address) })
  },
  "store-outage": {
    nodes: 2,
    hasEntities: true,
    alerts: ["GossipNodeError LeaseStoreFails", "GossipLeasesLost", "GossipShardsWithoutOwner"],
    fault: (nodes) => set(nodes, { isStoreDown: true })
  },
  "blocked-udp": {
    nodes: 2,
    alerts: ["GossipNodeWarning BlockedUdp"],
    fault: (nodes) => set(nodes, { blocksUdp: true })
  },
  "wrong-clock": {
    nodes: 3,
    alerts: ["GossipNodeWarning WrongClock"],
    fault: (nodes) => set(nodes.slice(2), { skew: -600_000 })
  },
  "slow-link": {
    nodes: 2,
    // with the default timeout, the nodes would avoid the slow datagrams
    swim: { probeInterval: "5 seconds", probeTimeout: "4 seconds" },
    alerts: ["GossipSlowPropagation"],
    fault: (nodes) => set(nodes, { latency: 1100 })
  },
  "slow-subscriber": {
    nodes: 1,
    alerts: ["GossipMessagesDropped"],
    fault: ([node]) =>
      Cluster.News.use(({ messages, publish }) =>
        Effect.forkScoped(Effect.all([
          Stream.runForEach(messages, () => Effect.never),
          Effect.repeat(publish("news"), Schedule.spaced(100))
        ], { concurrency: 2 }))
      ).pipe(Effect.provideContext(node!.services))
  },
  defect: {
    nodes: 1,
    alerts: ["GossipNodeDefect"],
    fault: ([node]) => Effect.provideContext(Cluster.Poison.use(({ publish }) => Effect.flip(publish("x"))), node!.services)
  }
}

/** This fault affects all nodes, because they share the process of the test. */
const stalls = Effect.repeat(
  Effect.sync(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1200)),
  Schedule.spaced(1200)
)

/** Repeats a check until it returns nothing, and fails with the rest after a minute. */
const awaitNone = <E>(title: string, missing: Effect.Effect<ReadonlyArray<string>, E>) =>
  Effect.repeat(missing, { until: (rest) => rest.length === 0, schedule: Schedule.spaced(500), times: 120 }).pipe(
    Effect.map((rest) => assert.deepStrictEqual(rest, [], title))
  )

it("the guide lists each alert", () => {
  assert.sameMembers(Array.from(read("docs/status.md").matchAll(/^\| `(Gossip\w+)`/gm), ([, name]) => name), names)
})

it.live.skipIf(Prometheus.isSkipped)(
  "no alert fires in a healthy cluster, and each one fires under its fault",
  () =>
    Effect.gen(function*() {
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
      const fired = () =>
        Effect.map(
          prometheus.query(`count_over_time(ALERTS{alertstate="firing"}[1h])`),
          (all) => all.map(({ alertname, job, kind }) => `${job}: ${alertname} ${kind ?? ""}`.trim())
        )
      const awaitAlerts = (expected: ReadonlyArray<string>) =>
        awaitNone("missing alerts", Effect.map(fired(), (all) => expected.filter((alert) => !all.includes(alert))))

      const unscraped = Effect.map(
        prometheus.query("up == 1"),
        (up) => nodes.map(({ http }) => http).filter((http) => !up.some(({ instance }) => instance === http))
      )
      yield* awaitNone("nodes that Prometheus does not scrape", unscraped)
      // longer than the longest `for`
      yield* Effect.sleep("12 seconds")
      assert.deepStrictEqual(yield* fired(), [], "alerts of healthy clusters")

      for (const { fault, nodes } of clusters) yield* fault(nodes)
      yield* awaitAlerts(clusters.flatMap(({ alerts, job }) => alerts.map((alert) => `${job}: ${alert}`)))
      yield* Effect.scoped(Effect.andThen(Effect.forkScoped(stalls), awaitAlerts(["defect: GossipEventLoopStalls"])))

      const rules = yield* prometheus.rules
      assert.sameMembers([...new Set((yield* fired()).map((alert) => alert.split(" ")[1]))], names)
      for (const { alerts, health, name, query } of rules) {
        assert.strictEqual(health, "ok", name)
        for (const [selector] of query.matchAll(/gossip_\w+(\{[^}]*\})?/g)) {
          assert.isNotEmpty(yield* prometheus.query(`last_over_time(${selector}[1h])`), `${name}: ${selector}`)
        }
        // an unknown label leaves a gap in the text
        for (const { annotations: { remedy, summary } } of alerts) {
          for (const sentence of [summary, remedy]) assert.match(sentence ?? "", /^[^\s<]+( [^\s<.][^\s<]*)+\.$/, name)
        }
      }
    }).pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Fatal")),
  240_000
)
