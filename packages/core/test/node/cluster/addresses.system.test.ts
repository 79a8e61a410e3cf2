import * as Address from "@effect-gossip/core/Address"
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import * as SealedTransport from "@effect-gossip/core/SealedTransport"
import * as Swim from "@effect-gossip/core/Swim"
import * as Topic from "@effect-gossip/core/Topic"
import { Transport } from "@effect-gossip/core/Transport"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { logTo } from "../../support/logs.ts"

class Alerts extends Topic.Service<Alerts>()("test/Alerts", { payload: Schema.String }) {}

const protocols = { Swim: undefined, Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }
/** The second message does not fit into a datagram, so receivers request it over a connection. */
const texts = ["small", "x".repeat(5000)]

const Sealed = SealedTransport.layer({ keys: Redacted.make(btoa("the cluster key".padEnd(32))) })

const outside = Address.fromStringUnsafe("100.64.0.1:7946")

/** Publishes the test messages on every node, and checks that every node receives all of them. */
const messagesArrive = Effect.fnUntraced(function*(sim: Simulation.Simulation<Alerts>, texts: ReadonlyArray<string>) {
  const names = sim.running()
  const heard = new Map(names.map((name) => [name, new Set<string>()]))
  for (const name of names) {
    yield* sim.on(
      name,
      Alerts.use(({ messages }) =>
        messages.pipe(
          Stream.filter(Topic.isMessage),
          Stream.runForEach(({ payload }) => Effect.sync(() => heard.get(name)!.add(payload))),
          Effect.forkScoped
        )
      )
    )
  }
  for (const name of names) {
    for (const text of texts) {
      yield* sim.on(name, Alerts.use((alerts) => alerts.publish(`${name} ${text}`)))
    }
  }
  yield* sim.advance("15 seconds")
  for (const name of names) {
    assert.strictEqual(heard.get(name)!.size, texts.length * names.length, `messages at ${name}`)
  }
})

/** Returns how often the node `name` has suspected a member or declared one dead. */
const changes = (sim: Simulation.Simulation<Alerts>, name: string) =>
  Effect.map(sim.events(name), (events) => events.filter(({ _tag }) => _tag === "Died" || _tag === "Suspected").length)

describe("a node that cannot be reached at its advertised address", () => {
  for (const [name, layerOfProtocol] of Object.entries(protocols)) {
    const parts = layerOfProtocol === undefined ? undefined : { parts: layerOfProtocol }

    it(`${name}: stays a member in a cluster with IPv4 and IPv6 addresses`, () => {
      const addresses = (name: string): Simulation.Families => name === "n2" ? ["IPv4"] : ["IPv6", "IPv4"]
      Simulation.runSync(
        { nodes: 3, seed: 1, addresses, layer: Alerts.layer, ...parts },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
            yield* messagesArrive(sim, texts)
            yield* sim.advance("1 minute")
            for (const name of sim.running()) assert.strictEqual(yield* changes(sim, name), 0, name)
          })
      )
    })

    for (const reachable of [true, false]) {
      it(`${name}: exchanges messages from behind a NAT that ${reachable ? "forwards the port" : "admits only replies"}`, () => {
        Simulation.runSync(
          { nodes: 4, seed: 1, start: false, layer: Alerts.layer, ...parts },
          (sim) =>
            Effect.gen(function*() {
              yield* sim.network.setNat(sim.nodes[2]!.address, { outside, reachable })
              for (const { name } of sim.nodes) yield* sim.start(name)
              yield* sim.advance("10 seconds")
              yield* messagesArrive(sim, reachable ? texts : ["small"])
              yield* sim.until(sim.isAgreed, { atMost: "1 second" })
            })
        )
      })
    }

    it(`${name}: exchanges messages after it has moved behind a NAT that admits only replies`, () => {
      Simulation.runSync({ nodes: 4, seed: 1, layer: Alerts.layer, ...parts }, (sim) =>
        Effect.gen(function*() {
          // in this time, the node answers all its peers at its advertised address
          yield* sim.advance("20 seconds")
          yield* sim.inject(Fault.nat("n2", { reachable: false }))
          yield* messagesArrive(sim, ["small"])
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        }))
    })

    const sealed = Layer.provideMerge(layerOfProtocol ?? Swim.layer(), Sealed)

    it(`${name}: exchanges messages after it has moved behind a NAT, in a cluster with a key`, () => {
      Simulation.runSync(
        { nodes: 4, seed: 1, layer: Alerts.layer, parts: sealed },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.advance("20 seconds")
            yield* sim.inject(Fault.nat("n2", { reachable: false }))
            yield* messagesArrive(sim, ["small"])
            yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          })
      )
    })

    it(`${name}: exchanges messages after its NAT has stopped forwarding the port, in a cluster with a key`, () => {
      Simulation.runSync(
        { nodes: 4, seed: 1, layer: Alerts.layer, parts: sealed },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.inject(Fault.nat("n2", { reachable: true }))
            yield* sim.advance("40 seconds")
            yield* sim.inject(Fault.nat("n2", { reachable: false }))
            yield* messagesArrive(sim, ["small"])
            yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          })
      )
    })
  }

  it("peers reach the node at its advertised address after the NAT is removed", () => {
    Simulation.runSync({ nodes: 4, seed: 1, start: false, layer: Alerts.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([Fault.nat("n2", { reachable: false, for: "20 seconds" })])
        for (const { name } of sim.nodes) yield* sim.start(name)
        yield* sim.advance("40 seconds")
        const before = yield* changes(sim, "n0")
        yield* sim.advance("1 minute")
        assert.strictEqual(yield* changes(sim, "n0"), before)
        yield* sim.until(sim.isAgreed, { atMost: "1 second" })
      }))
  })

  it("keeps a stable status, even if all its datagrams are lost and no peer can open a connection to it", () => {
    Simulation.runSync({ nodes: 4, seed: 1, start: false, layer: Alerts.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.network.setNat(sim.nodes[2]!.address, { outside, reachable: false })
        yield* sim.inject([Fault.blockUdp(["n2"])])
        for (const { name } of sim.nodes) yield* sim.start(name)
        yield* sim.advance("30 seconds")
        yield* messagesArrive(sim, ["small"])
        const before = yield* changes(sim, "n0")
        yield* sim.advance("5 minutes")
        assert.strictEqual(yield* changes(sim, "n0"), before)
      }))
  })

  it("the log contains one warning that names the reason", () => {
    const warnings: Array<string> = []
    Simulation.runSync({
      nodes: 3,
      seed: 1,
      addresses: (name) => name === "n2" ? ["IPv4"] : ["IPv6", "IPv4"],
      parts: logTo(warnings, "Warn"),
      minimumLogLevel: "Warn"
    }, (sim) => sim.advance("3 minutes"))
    const lines = warnings.filter((line) => /advertises|no datagram/.test(line))
    assert.strictEqual(lines.length, 1, lines.join("\n"))
    assert.match(lines[0]!, /^n[01] advertises \[fd00::[12]\]:7946, which this node cannot reach/)
  })
})

describe("a node that restarts on the same socket, and advertises another address", () => {
  for (const [name, parts] of Object.entries(protocols)) {
    for (const end of ["stop", "crash"] as const) {
      it(`${name}: is a member at its new address after a ${end}`, () => {
        let starts = 0
        const layerMoved = Layer.effect(
          Transport,
          Transport.useSync((transport) => starts++ === 0 ? transport : { ...transport, address: outside })
        )
        Simulation.runSync({
          nodes: 3,
          seed: 1,
          parts: (node) => Layer.merge(parts ?? Swim.layer(), node.name === "n2" ? layerMoved : Layer.empty)
        }, (sim) =>
          Effect.gen(function*() {
            yield* sim.advance("10 seconds")
            yield* sim[end]("n2")
            yield* sim.start("n2")
            yield* sim.advance("1 minute")
            for (const name of ["n0", "n1"]) {
              const member = (yield* sim.knownMembers(name)).find(({ id }) => id === "n2")
              assert.deepStrictEqual([member?.address, member?.status], [outside, "Alive"], name)
            }
          }))
      })
    }
  }
})
