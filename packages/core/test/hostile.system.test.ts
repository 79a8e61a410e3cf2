import * as Address from "@effect-gossip/core/Address"
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import { Transport } from "@effect-gossip/core/Transport"
import * as SimulatedNetwork from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Metric from "effect/Metric"
import * as Random from "effect/Random"
import { encodeMessage, type Message } from "../src/allMessages.ts"
import type { MemberUpdate } from "../src/membership/internal/messages.ts"
import { assemble, clusterHash } from "../src/node/internal/frame.ts"
import { scaled } from "./support/scale.ts"

const cluster = clusterHash("default")
const attacker = Address.fromStringUnsafe("10.255.255.1:7946")
const frames = scaled(20_000, 100_000)

/**
 * Returns a generator of frames that an attacker might send: random bytes, truncated frames, mutated frames and valid
 * frames.
 */
const makeFrames = (
  random: { readonly nextDoubleUnsafe: () => number },
  self: { id: string; address: Address.Address }
) => {
  const draw = (bound: number) => Math.floor(random.nextDoubleUnsafe() * bound)
  const member = () => ({
    id: draw(4) === 0 ? self.id : `x${draw(200)}`,
    address: draw(4) === 0 ? self.address : Address.fromStringUnsafe(`10.1.0.${draw(8)}:7946`),
    incarnation: draw(3) === 0 ? draw(2 ** 47) : 1_767_225_600_000 + draw(100_000)
  })
  const update = (): MemberUpdate => {
    switch (draw(4)) {
      case 0:
        return { _tag: "Alive", ...member(), metadata: new Uint8Array(draw(513)), protocolVersion: 1 + draw(255) }
      case 1:
        return { _tag: "Suspect", ...member(), from: `x${draw(200)}` }
      case 2:
        return { _tag: "Dead", ...member(), from: `x${draw(200)}`, age: draw(200_000) }
      default:
        return { _tag: "Left", ...member() }
    }
  }
  const message = (): Message => {
    switch (draw(8)) {
      case 0:
        return { _tag: "Ping", nonce: draw(2 ** 32), target: draw(2) === 0 ? self.id : "x1", table: draw(2 ** 32) }
      case 1:
        return { _tag: "Ack", nonce: draw(2 ** 32), table: draw(2 ** 32) }
      case 2: {
        const { address, id } = member()
        return { _tag: "PingRequest", nonce: draw(2 ** 32), target: id, address }
      }
      case 3:
        return { _tag: "SyncRequest", id: "x1", address: attacker, table: 1, updates: [update(), update()] }
      case 4:
        return { _tag: "SyncResponse", id: "x1", address: attacker, table: 1, updates: [update()] }
      default:
        return update()
    }
  }
  return (): Uint8Array => {
    if (draw(4) === 0) return Uint8Array.from({ length: draw(1400) }, () => draw(256))
    const frame = assemble(cluster, Array.from({ length: 1 + draw(2) }, () => encodeMessage(message())))
    switch (draw(4)) {
      case 0:
        return frame
      case 1:
        return frame.slice(0, draw(frame.length))
      default: {
        for (let i = 1 + draw(4); i > 0; i--) frame[draw(frame.length)] = draw(256)
        return frame
      }
    }
  }
}

describe("a node under hostile input", () => {
  it(`counts each of ${frames} random, truncated and mutated frames, without a defect or a restart`, () => {
    Simulation.runSync({ nodes: 3, seed: "hostile", atMost: "1 hour" }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const random = yield* Random.Random
        const target = sim.nodes[1]!
        const context = yield* Layer.build(
          SimulatedNetwork.layerTransport({ address: attacker, maxDatagramSize: 65_000 })
        ).pipe(
          Effect.provideService(SimulatedNetwork.SimulatedNetwork, sim.network)
        )
        const transport = Context.get(context, Transport)
        const next = makeFrames(random, { id: target.name, address: target.address })
        const of = (metric: Metric.Counter<number>, attributes?: { readonly [name: string]: string }) =>
          sim.count(target.name, metric, attributes)
        const accounted = () =>
          of(GossipMetrics.messages, { direction: "in" }) + of(GossipMetrics.duplicates) + of(GossipMetrics.drops)
        const datagramsBefore = of(GossipMetrics.datagrams, { direction: "in" })
        const accountedBefore = accounted()
        for (let i = 1; i <= frames; i++) {
          transport.send(target.address, next())
          // pause after every 50 frames, so that no buffer overflows
          if (i % 50 === 0) yield* sim.advance("2 millis")
        }
        yield* sim.advance("1 second")
        assert.isAtLeast(of(GossipMetrics.datagrams, { direction: "in" }) - datagramsBefore, frames)
        // the metrics account for each frame: its messages were handled, or it was a duplicate, or it was dropped with
        // a reason
        assert.isAtLeast(accounted() - accountedBefore, frames)
        for (const reason of ["MailboxFull", "Defect", "TooLarge"]) {
          assert.strictEqual(of(GossipMetrics.drops, { reason }), 0, reason)
        }
        for (const reason of ["Malformed", "ForeignVersion", "Misdirected", "UndecodableMessage"]) {
          assert.isAbove(of(GossipMetrics.drops, { reason }), 0, reason)
        }
        assert.strictEqual(of(GossipMetrics.protocolRestarts), 0)
        // the nodes refute the false updates, and see each other as alive again
        const areAlive = Effect.map(
          Effect.forEach(sim.running(), sim.knownMembers),
          (views) =>
            views.every((view) =>
              sim.running().every((name) => view.find((member) => member.id === name)?.status === "Alive")
            )
        )
        yield* sim.until(areAlive, { atMost: "1 minute", every: "1 second" })
      }))
  })
})
