/**
 * A firewall on the node's own host denies outgoing UDP. Linux then fails each send with EPERM, which the UDP transport
 * returns as `Unreachable`.
 */
import { Status, Topic, Transport } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { protocols } from "../../support/deploys.ts"
import { logTo } from "../../support/logs.ts"

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

interface Scenario {
  readonly nodes: number
  readonly protocol?: keyof typeof protocols
  /** The time from which the sends of n1 fail, in milliseconds. */
  readonly from?: number
  /** Whether the firewall also drops the datagrams that arrive. */
  readonly dropsIncoming?: boolean
}

/** Runs a scenario until the firewall of n1 has been active for 40 s, and then runs `program`. */
const simulate = <E>(
  { dropsIncoming = true, from = 0, nodes, protocol = "Swim" }: Scenario,
  program: (sim: Simulation.Simulation<News>, log: ReadonlyArray<string>, allow: () => void) => Effect.Effect<void, E>
) => {
  const log: Array<string> = []
  let isDenied = from === 0
  const Firewall = Layer.effect(
    Transport.Transport,
    Transport.Transport.useSync((inner) => ({
      ...inner,
      send: (address, datagram) =>
        isDenied
          ? new Transport.Unreachable({ address, cause: new Error("send EPERM") })
          : inner.send(address, datagram)
    }))
  )
  const Common = Layer.merge(protocols[protocol], logTo(log))
  const parts = ({ name }: Simulation.SimulatedNode) => Layer.merge(Common, name === "n1" ? Firewall : Layer.empty)
  const options = { nodes, seed: 1, start: false, layer: News.layer, parts, minimumLogLevel: "Warn" } as const
  Simulation.runSync(options, (sim) =>
    Effect.gen(function*() {
      if (dropsIncoming) yield* sim.inject(Fault.blockUdp(["n1"], { at: from }))
      for (const { name } of sim.nodes) yield* sim.start(name)
      yield* sim.advance(from)
      isDenied = true
      yield* sim.advance("40 seconds")
      yield* program(sim, log, () => {
        isDenied = false
      })
    }))
}

const problemsOf = (sim: Simulation.Simulation<News>) =>
  sim.on("n1", Status.Status.use(({ get }) => get)).pipe(
    Effect.map(({ problems }) => [...new Set(problems.map(({ kind }) => kind))])
  )

describe("a node whose host refuses to send datagrams", () => {
  it.each<Scenario>([
    { nodes: 2 },
    { nodes: 4 },
    { nodes: 4, dropsIncoming: false },
    { nodes: 4, from: 10_000 },
    { nodes: 4, protocol: "Heartbeat" },
    { nodes: 4, protocol: "ClusterBus" },
    { nodes: 20 }
  ])(
    "sends over TCP, and blames no address: %j",
    (scenario) =>
      simulate(scenario, (sim, log) =>
        Effect.gen(function*() {
          let received = 0
          const onMessage = () => Effect.sync(() => received++)
          for (const name of sim.running()) yield* sim.on(name, News.use((news) => news.listen({ onMessage })))
          yield* sim.on("n1", News.use((news) => news.publish("hello")))
          yield* sim.advance("1 second")

          assert.strictEqual(received, scenario.nodes)
          assert.deepStrictEqual(yield* problemsOf(sim), ["BlockedUdp"])
          assert.deepStrictEqual(log.filter((line) => line.includes("GOSSIP_ADVERTISE")), [])
        }))
  )

  it("returns to datagrams when the firewall allows them again", () =>
    simulate({ nodes: 3, dropsIncoming: false }, (sim, _log, allow) =>
      Effect.gen(function*() {
        allow()
        yield* sim.advance("70 seconds")
        assert.deepStrictEqual(yield* problemsOf(sim), [])
      })))
})
