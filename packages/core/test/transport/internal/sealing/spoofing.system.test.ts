import { Fault, SimulatedNetwork, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Context, type Duration, Effect, Layer, Option, Redacted, Schema, type Scope } from "effect"
import type { Address } from "../../../../src/Address.ts"
import * as GossipMetrics from "../../../../src/internal/reporting/metrics.ts"
import { builtIn } from "../../../../src/node/builtInProtocol.ts"
import type { DirectoryContext } from "../../../../src/node/directory.ts"
import { headerSize } from "../../../../src/node/internal/frame.ts"
import { encodeMessage } from "../../../../src/node/internal/link/paths/messages.ts"
import { LocalNode } from "../../../../src/node/LocalNode.ts"
import * as ReplicatedMap from "../../../../src/replication/ReplicatedMap.ts"
import { overhead } from "../../../../src/transport/internal/sealing/envelopes.ts"
import * as SealedTransport from "../../../../src/transport/SealedTransport.ts"
import { Transport } from "../../../../src/transport/Transport.ts"

class Flags extends ReplicatedMap.Service<Flags>()("test/Flags", { key: Schema.String, value: Schema.String }) {}

const Sealed = SealedTransport.layer({ keys: Redacted.make(btoa("the cluster key".padEnd(32))) })

type Sim = Simulation.Simulation<Flags>

/** An attacker without the key, in front of n0. It changes the sources of datagrams, and the targets of connections. */
interface Router {
  sourceOf: (from: Address) => Address
  targetOf: (to: Address) => Address
}

const run = <A, E>(seed: number, program: (sim: Sim, router: Router) => Effect.Effect<A, E, Scope.Scope>): A => {
  const router: Router = { sourceOf: (from) => from, targetOf: (to) => to }
  const Routed = Layer.effect(
    Transport,
    Transport.useSync((inner) => ({
      ...inner,
      listen: (receive, onRefusal) => inner.listen((from, bytes) => receive(router.sourceOf(from), bytes), onRefusal),
      connect: (to) => inner.connect(router.targetOf(to))
    }))
  )
  return Simulation.runSync(
    {
      nodes: 3,
      seed,
      layer: Flags.layer,
      parts: ({ name }) => name === "n0" ? Layer.provide(Sealed, Routed) : Sealed
    },
    (sim) => Effect.andThen(sim.advance("35 seconds"), program(sim, router))
  )
}

const addressOf = (sim: Sim, name: string) => sim.nodes.find((node) => node.name === name)!.address

/** Gives every second datagram from one address the source of another. */
const swap = (router: Router, from: Address, to: Address) => {
  let count = 0
  router.sourceOf = (source) => source === from && count++ % 2 === 0 ? to : source
}

const writeStably = (sim: Sim) =>
  sim.on(
    "n0",
    Flags.use((flags) =>
      Effect.flatMap(
        flags.set("revoked", "yes"),
        (version) => Effect.isSuccess(flags.awaitStable(version, { timeout: "3 seconds" }))
      )
    )
  )

const hasWrite = (sim: Sim, name: string) =>
  Effect.map(sim.on(name, Flags.use((flags) => flags.get("revoked"))), Option.isSome)

describe("a sealed datagram", () => {
  it.each([0, 1, 2])(
    "does not count for the member whose source address it has (seed %i)",
    (seed) =>
      run(seed, (sim, router) =>
        Effect.gen(function*() {
          yield* sim.inject(Fault.partition(["n1"]))
          swap(router, addressOf(sim, "n2"), addressOf(sim, "n1"))
          assert.isFalse(yield* writeStably(sim))
          assert.isFalse(yield* hasWrite(sim, "n1"))
          assert.isAbove(sim.count("n0", GossipMetrics.drops, { reason: "WrongSource" }), 0)
        }))
  )

  it("does not count for a member if the attacker has posed as its NAT", () =>
    run(0, (sim, router) =>
      Effect.gen(function*() {
        const [n1, n2, nat] = [addressOf(sim, "n1"), addressOf(sim, "n2"), "203.0.113.1:9000" as Address]
        router.sourceOf = (source) => source === n1 ? nat : source
        yield* sim.advance("20 seconds")
        assert.isTrue(yield* writeStably(sim))
        yield* sim.inject(Fault.partition(["n1"]))
        swap(router, n2, nat)
        assert.isFalse(yield* writeStably(sim))
      })))

  it("of a new node does not count for the crashed member that had its address", () =>
    run(0, (sim) =>
      Effect.gen(function*() {
        const address = addressOf(sim, "n1")
        const senders: Array<string | undefined> = []
        const Hello = Schema.Union([Schema.TaggedStruct("TestHello", {})])
        const attach = (start: (send: (to: Address) => void) => void) =>
          LocalNode.use((node) =>
            node.attach(builtIn({
              name: "test",
              messages: Hello,
              accepts: "Anyone",
              // a hook of the membership protocol, which lets the new node send to a stranger
              ...{ verifications: ["TestHello"] },
              make: (context) => ({
                start: () => start((to) => context.send(to, { _tag: "TestHello" })),
                receive: ({ id }) => void senders.push(id)
              })
            }))
          )
        yield* sim.on("n0", attach(() => {}))
        yield* sim.crash("n1")
        // without connections, n0 cannot learn of the new node
        yield* sim.inject(Fault.blockTcp(["n0"]))
        yield* sim.inject(Fault.partition(["n2"]))
        yield* sim.start("n1", { id: "successor", address })
        yield* sim.on("n1", attach((send) => send(addressOf(sim, "n0"))))
        yield* sim.advance("100 millis")
        assert.deepStrictEqual(senders, [undefined])
      })))
})

describe("a stranger that poses as the NAT of a member", () => {
  const strangerAddress = "203.0.113.1:9000" as Address

  interface Stranger {
    /** The source of each datagram that the stranger has received. */
    received: Array<Address>
    copyTo: (from: Address, to: Address, size: number) => Address | undefined
  }

  /**
   * Adds a host without the key, which passes on the datagrams that it gets from n0 to n1, and those from n1 to n0.
   * The host also watches the network, and sends a copy of a datagram to the address that `copyTo` returns.
   */
  const addStranger = Effect.fnUntraced(function*(sim: Sim) {
    const [n0, n1] = [addressOf(sim, "n0"), addressOf(sim, "n1")]
    const context = yield* Layer.build(SimulatedNetwork.layerTransport({ address: strangerAddress })).pipe(
      Effect.provideService(SimulatedNetwork.SimulatedNetwork, sim.network)
    )
    const transport = Context.get(context, Transport)
    const stranger: Stranger = { received: [], copyTo: () => undefined }
    yield* transport.listen((from, datagram) => {
      stranger.received.push(from)
      transport.send(from === n0 ? n1 : n0, datagram.slice())
    })
    yield* sim.network.observe((event) => {
      if (event._tag !== "DatagramSent") return
      const target = stranger.copyTo(event.from, event.to, event.payload.length)
      if (target !== undefined) transport.send(target, event.payload.slice())
    })
    return stranger
  })

  /** Lets some time pass, and returns the source of each datagram that the stranger has received in that time. */
  const receivedWithin = Effect.fnUntraced(function*(sim: Sim, stranger: Stranger, duration: Duration.Input) {
    stranger.received = []
    yield* sim.advance(duration)
    return stranger.received
  })

  it("gets no more datagrams after the member has become reachable again", () =>
    run(1, (sim) =>
      Effect.gen(function*() {
        const [n0, n1] = [addressOf(sim, "n0"), addressOf(sim, "n1")]
        const stranger = yield* addStranger(sim)
        yield* sim.inject(Fault.partition(["n0"], ["n1"], { for: "15 seconds" }))
        stranger.copyTo = (from, to) => from === n1 && to === n0 ? n0 : undefined
        yield* sim.advance("15 seconds")
        stranger.copyTo = () => undefined
        assert.isNotEmpty(stranger.received)
        yield* sim.advance("10 seconds")
        assert.isEmpty(yield* receivedWithin(sim, stranger, "1 minute"))
      })))

  it("gets no more datagrams once 65 s have passed since an outage in which it has redirected both directions", () =>
    run(1, (sim) =>
      Effect.gen(function*() {
        const pair = [addressOf(sim, "n0"), addressOf(sim, "n1")]
        // The stranger leaves out the link layer's probes, because their acks would show that an address works.
        const probe = encodeMessage({ _tag: "PathProbe", sender: pair[0]!, nonce: 0xffff_ffff })
        const probeSize = overhead + headerSize + probe.length
        const isUseful = (from: Address, to: Address, size: number) =>
          pair.includes(from) && pair.includes(to) && Math.abs(size - probeSize) > 1
        const stranger = yield* addStranger(sim)
        yield* sim.inject(Fault.partition(["n0"], ["n1"], { for: "30 seconds" }))
        // Copy one datagram of each node, and then wait until each node misses the other.
        const copied = new Set<Address>()
        stranger.copyTo = (from, to, size) => {
          if (!isUseful(from, to, size) || copied.has(from)) return undefined
          copied.add(from)
          return to
        }
        yield* sim.advance("20 seconds")
        stranger.copyTo = (from, to, size) => isUseful(from, to, size) ? to : undefined
        yield* sim.advance("10 seconds")
        stranger.copyTo = () => undefined
        assert.includeMembers(yield* receivedWithin(sim, stranger, "65 seconds"), pair)
        assert.isEmpty(yield* receivedWithin(sim, stranger, "1 minute"))
      })))

  it("cannot make the member count as missing with datagrams that name another recipient", () =>
    run(1, (sim) =>
      Effect.gen(function*() {
        const [n0, n1, n2] = [addressOf(sim, "n0"), addressOf(sim, "n1"), addressOf(sim, "n2")]
        const stranger = yield* addStranger(sim)
        let isNeverReached = (_: Address) => true
        const node = yield* sim.on("n0", LocalNode)
        // attach a protocol only to get at the link layer's list of never-reached peers
        yield* sim.on(
          "n0",
          node.attach(builtIn({
            name: "test",
            messages: Schema.Union([Schema.TaggedStruct("TestHello", {})]),
            accepts: "Anyone",
            make: (context) => {
              isNeverReached = (context as unknown as DirectoryContext).isNeverReached
              return { start: () => {}, receive: () => {} }
            }
          }))
        )
        yield* sim.inject(Fault.partition(["n0"], ["n1"]))
        stranger.copyTo = (from, to) => from === n1 && to === n2 ? n0 : undefined
        yield* sim.advance("15 seconds")
        assert.isAbove(sim.count("n0", GossipMetrics.drops, { reason: "Misdirected" }), 0)
        assert.isFalse(isNeverReached(n1))
      })))
})

describe("a sealed connection", () => {
  it("does not reach another node with the name of its target", () =>
    run(0, (sim, router) =>
      Effect.gen(function*() {
        yield* sim.crash("n2")
        yield* sim.start("n2", { id: "n1" })
        const n1 = addressOf(sim, "n1")
        router.targetOf = (to) => to === n1 ? addressOf(sim, "n2") : to
        const node = yield* sim.on("n0", LocalNode)
        let problem = ""
        node.connectUnsafe({ id: "n1", address: n1 }, "control", {
          onData: () => Effect.void,
          onEnd: (end) => Effect.sync(() => void (problem = end.problem))
        })
        yield* sim.advance("1 second")
        assert.strictEqual(problem, "another node now has its address")
      })))
})

describe("a sealed cluster", () => {
  for (const isBehindNat of [false, true]) {
    it(`works again after an attacker has swapped source addresses${isBehindNat ? ", with a node behind NAT" : ""}`, () => {
      for (let seed = 0; seed < 3; seed++) {
        run(seed, (sim) =>
          Effect.gen(function*() {
            if (isBehindNat) yield* sim.inject(Fault.nat("n1", { reachable: true }))
            yield* sim.inject(Fault.link(["n0", "n1"], { spoofing: 0.5 }, { for: "1 minute" }))
            yield* sim.advance("90 seconds")
            assert.isTrue(yield* sim.isAgreed)
            const drops = () => sim.running().map((name) => sim.count(name, GossipMetrics.drops))
            const before = drops()
            assert.isAbove(sim.count("n0", GossipMetrics.drops, { reason: "WrongSource" }), 0)
            assert.isTrue(yield* writeStably(sim))
            yield* sim.advance("10 seconds")
            assert.deepStrictEqual(drops(), before)
          }))
      }
    })
  }
})
