import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as Fault from "../../../src/Fault.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import * as Simulation from "../../../src/Simulation.ts"
import { Orders, SimulatedOrders } from "../../orders.ts"

const statusOf = (sim: Simulation.Simulation, observer: string, of: string) =>
  Effect.map(sim.knownMembers(observer), (members) => members.find((member) => member.id === of)?.status)

describe("faults", () => {
  it("a fault starts and ends at the given times", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.partition(["n2"], { at: "2 seconds", for: "3 seconds" }))
        const [a, , c] = sim.nodes.map(({ address }) => address)
        const cut: Array<boolean> = []
        for (let i = 0; i < 6; i++) {
          cut.push(!sim.network.isConnected(a!, c!))
          yield* sim.advance("1 second")
        }
        assert.deepStrictEqual(cut, [false, false, true, true, true, false])
      }))
  })

  it("a fault can be ended early, even before it has started", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        const [a, b] = sim.nodes.map(({ address }) => address)
        const { end } = yield* sim.inject([
          Fault.partition(["n0"]),
          Fault.partition(["n1"], { at: "1 second" })
        ])
        assert.isFalse(sim.network.isConnected(a!, b!))
        yield* end
        assert.isTrue(sim.network.isConnected(a!, b!))
        yield* sim.advance("2 seconds")
        assert.isTrue(sim.network.isConnected(a!, b!))
      }))
  })

  it("`heal` ends every fault", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([
          Fault.partition(["n0"]),
          Fault.pause("n1"),
          Fault.link(["n0"], { loss: 1 }, { at: "1 second" })
        ])
        yield* sim.heal
        yield* sim.until(sim.isAgreed, { atMost: "35 seconds" })
      }))
  })

  it("`quietFor` counts the time since the last fault or crash", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.partition(["n1"], { at: "1 second", for: "2 seconds" }))
        yield* sim.advance("900 millis")
        assert.strictEqual(sim.quietFor(), 900)
        yield* sim.advance("1 second")
        assert.strictEqual(sim.quietFor(), 0)
        yield* sim.advance("3 seconds")
        assert.strictEqual(sim.quietFor(), 1900)
        yield* sim.crash("n1")
        assert.strictEqual(sim.quietFor(), 0)
        yield* sim.advance("1 second")
        assert.strictEqual(sim.quietFor(), 1000)
      }))
  })

  it("an invalid fault is refused", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        const refused = (fault: unknown) =>
          Effect.map(Effect.flip(sim.inject(fault as Fault.Fault)), (error) => error.reason._tag)
        assert.strictEqual(yield* refused(Fault.pause("nobody")), "UnknownNode")
        assert.strictEqual(yield* refused([Fault.crash("n0"), { _tag: "Flood", at: 0 }]), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.link(["n0"], { loss: 2 })), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.clockDrift("n0", 0)), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.partition([])), "InvalidFault")
        // these faults would have no effect
        assert.strictEqual(yield* refused(Fault.partition(["n0", "n1"])), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.oneWayPartition(["n0"], ["n0"])), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.link(["n0"], {})), "InvalidFault")
        assert.strictEqual(yield* refused(Fault.lookups({})), "InvalidFault")
        assert.deepStrictEqual(sim.running(), ["n0", "n1"])
      }))
  })
})

describe("link faults", () => {
  it("a link fault changes all links of the nodes in its group, including links within the group", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const dropped = (names: ReadonlyArray<string>) =>
          Effect.gen(function*() {
            const { end } = yield* sim.inject(Fault.link(names, { loss: 1 }))
            const pairs = new Set<string>()
            yield* Effect.scoped(Effect.andThen(
              sim.observe((event) => {
                if (event._tag === "DatagramDropped" && event.reason === "Loss") {
                  pairs.add(
                    [event.from, event.to].map((at) => sim.nodes.findIndex((node) => node.address === at)).join()
                  )
                }
              }),
              sim.advance("5 seconds")
            ))
            yield* end
            yield* sim.advance("1 minute")
            return [...pairs].sort()
          })
        assert.deepStrictEqual(yield* dropped(["n0", "n1"]), ["0,1", "0,2", "1,0", "1,2", "2,0", "2,1"])
        assert.deepStrictEqual(yield* dropped(["n2"]), ["0,2", "1,2", "2,0", "2,1"])
      }))
  })
})

describe("faults and connections", () => {
  /** Opens a connection to a node, injects a fault, and reports its effects on the traffic to the node. */
  const effectsOf = (fault: Fault.Fault) =>
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const { address } = sim.nodes[0]!
        const client = yield* sim.network.open({ address: Address.fromStringUnsafe("10.9.9.9:1") })
        const { pull } = yield* (yield* client.connect(address)).reader
        yield* sim.advance("10 millis")
        yield* sim.inject(fault)
        client.send(address, new Uint8Array(1))
        return {
          staysOpen: yield* Effect.isSuccess(Effect.timeoutOption(pull, "1 second")),
          connects: yield* Effect.isSuccess(Effect.timeout(client.connect(address), "1 second")),
          datagrams: sim.network.totals().datagramsReceived
        }
      }))

  it.each([
    ["blocked UDP stops only datagrams", Fault.blockUdp(["n0"]), true, true, 0],
    ["blocked TCP stops only connections", Fault.blockTcp(["n0"]), true, false, 1],
    ["a reset ends only the open connections", Fault.resetConnections(["n0"]), false, true, 1],
    ["a crash does not notify the peer of a connection", Fault.crash("n0"), true, false, 0],
    ["the kernel of a paused node accepts connections", Fault.pause("n0"), true, true, 1]
  ])("%s", (_, fault, staysOpen, connects, datagrams) => {
    assert.deepStrictEqual(effectsOf(fault), { staysOpen, connects, datagrams })
  })
})

describe("slow processors", () => {
  it("a slow processor delays responses but keeps their order", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const done: Array<number> = []
        const order = Array.from({ length: 100 }, (_, index) => index)
        const work = Effect.forEach(Array.from({ length: 500 }), () => Effect.void, { discard: true })
        const { end } = yield* sim.inject(Fault.slow("n1", "100 micros"))
        const began = sim.now()
        const each = (index: number) => Effect.forkScoped(Effect.andThen(work, Effect.sync(() => done.push(index))))
        yield* sim.on("n1", Effect.forEach(order, each))
        yield* sim.until(Effect.sync(() => done.length === order.length), { atMost: "1 minute" })
        assert.isAbove(sim.now() - began, 4000)
        assert.deepStrictEqual(done, order)
        assert.include((yield* sim.events("n0")).map(({ _tag }) => _tag), "Suspected")
        yield* end
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
        const free = sim.now()
        yield* sim.on("n1", work)
        assert.strictEqual(sim.now(), free)
      }))
  })
})

describe("nodes that join", () => {
  it("a node that a fault has added leaves the cluster when the fault ends", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([
          Fault.join("guest", { at: "1 second", for: "5 seconds" }),
          Fault.pause("guest", { at: "2 seconds", for: "1 second" })
        ])
        yield* sim.advance("5 seconds")
        assert.deepStrictEqual(sim.running(), ["n0", "n1", "guest"])
        assert.strictEqual(yield* statusOf(sim, "n0", "guest"), "Alive")
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(sim.running(), ["n0", "n1"])
        assert.strictEqual(yield* statusOf(sim, "n0", "guest"), "Left")
      }))
  })
})

describe("nodes behind a NAT", () => {
  it("a node behind a NAT is reachable at its advertised address only if the NAT allows it", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const refused = () => sim.network.totals().datagramsDropped.Nat
        const open = yield* sim.inject(Fault.nat("n1"))
        yield* sim.advance("5 seconds")
        assert.strictEqual(refused(), 0)
        yield* open.end
        yield* sim.inject(Fault.nat("n1", { reachable: false, for: "5 seconds" }))
        yield* sim.advance("5 seconds")
        assert.isAbove(refused(), 0)
        const before = refused()
        yield* sim.advance("5 seconds")
        assert.strictEqual(refused(), before)
      }))
  })
})

describe("lookup faults", () => {
  it("a lookup fault prevents nodes from joining through a host name", () => {
    Simulation.runSync({
      nodes: 3,
      start: false,
      hosts: { "gossip.local": ["n0"] },
      gossip: { seeds: ["gossip.local"] }
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.lookups({ answer: "self" }, { group: ["n2"], for: "10 seconds" }))
        for (const { name } of sim.nodes) yield* sim.start(name)
        yield* sim.advance("9 seconds")
        assert.isDefined(yield* statusOf(sim, "n0", "n1"))
        assert.isUndefined(yield* statusOf(sim, "n0", "n2"))
      }))
  })
})

describe("crashes", () => {
  it("a crash can restart a node at a new address or with a new id", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const before = sim.nodes[1]!
        yield* sim.inject([
          Fault.crash("n1", { for: "20 seconds", address: "new" }),
          Fault.crash("n2", { for: "20 seconds", id: "new" })
        ])
        yield* sim.advance("20 seconds")
        assert.notStrictEqual(sim.nodes[1]!.address, before.address)
        assert.deepStrictEqual(sim.nodes.map(({ id }) => id), ["n0", "n1", "n2-2"])
        yield* sim.until(sim.isAgreed, { atMost: "1 minute" })
      }))
  })

  it("the node restarts when the crash fault ends", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.inject(Fault.crash("n1", { for: "20 seconds" }))
        assert.deepStrictEqual(sim.running(), ["n0", "n2"])
        yield* sim.advance("19 seconds")
        assert.strictEqual(yield* statusOf(sim, "n0", "n1"), "Dead")
        yield* sim.advance("1 second")
        assert.deepStrictEqual(sim.running(), ["n0", "n1", "n2"])
        assert.strictEqual(sim.startCountOf("n1"), 2)
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      }))
  })

  it("a crash does not restart a node that was already down", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([Fault.crash("n1"), Fault.crash("n1", { at: "1 second", for: "1 second" })])
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(sim.running(), ["n0"])
      }))
  })

  it("the data on the disk survives, unless `disk` is `lost`", () => {
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const write = sim.on("n0", KeyValueStore.KeyValueStore.use((store) => store.set("key", "value")))
        const read = sim.on("n0", KeyValueStore.KeyValueStore.use((store) => store.get("key")))
        yield* write
        yield* sim.inject(Fault.crash("n0", { for: "1 second" }))
        yield* sim.advance("1 second")
        assert.strictEqual(yield* read, "value")
        yield* sim.inject(Fault.crash("n0", { for: "1 second", disk: "lost" }))
        yield* sim.advance("1 second")
        assert.isUndefined(yield* read)
      }))
  })

  it("a crash ends all fibers of the node", () => {
    class Heart extends Context.Service<Heart, { readonly beats: () => number }>()("test/Heart") {}
    let beats = 0
    const layer = Layer.effect(
      Heart,
      Effect.gen(function*() {
        yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep("1 second"), Effect.sync(() => beats++))))
        return { beats: () => beats }
      })
    )
    Simulation.runSync({ nodes: 1, layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3500 millis")
        assert.strictEqual(beats, 3)
        yield* sim.crash("n0")
        yield* sim.advance("10 seconds")
        assert.strictEqual(beats, 3)
      }))
  })
})

describe("paused nodes", () => {
  it("a paused node runs no timer during the pause, and continues afterwards", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        const woken: Array<number> = []
        yield* sim.on(
          "n1",
          Effect.forkScoped(
            Effect.forever(Effect.andThen(Effect.sleep("1 second"), Effect.sync(() => woken.push(sim.now()))))
          )
        )
        yield* sim.inject(Fault.pause("n1", { at: "1500 millis", for: "10 seconds" }))
        yield* sim.advance("13 seconds")
        assert.deepStrictEqual(woken, [1000, 11_500, 12_500])
      }))
  })

  it("a paused node is suspected and declared dead, and refutes this when it resumes", () => {
    Simulation.runSync({ nodes: 4 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.inject(Fault.pause("n2", { for: "30 seconds" }))
        yield* sim.advance("25 seconds")
        assert.strictEqual(yield* statusOf(sim, "n0", "n2"), "Dead")
        // the node itself has not noticed the pause
        assert.strictEqual(yield* statusOf(sim, "n2", "n0"), "Alive")
        yield* sim.advance("5 seconds")
        yield* sim.until(sim.isAgreed, { atMost: "35 seconds" })
      }))
  })

  it("a paused node runs an operation only after the pause", () => {
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.pause("n0", { for: "7 seconds" }))
        yield* sim.on("n0", Effect.void)
        assert.strictEqual(sim.now(), 7000)
      }))
  })

  it("a crash ends the pause of a node", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([
          Fault.pause("n1", { for: "1 minute" }),
          Fault.crash("n1", { at: "5 seconds", for: "1 second" }),
          Fault.pause("n1", { at: "30 seconds", for: "1 minute" })
        ])
        yield* sim.advance("10 seconds")
        assert.isTrue(yield* sim.isAgreed)
        // the timer that would have ended the first pause must not end the second pause
        yield* sim.advance("55 seconds")
        const before = sim.now()
        yield* sim.on("n1", Effect.void)
        assert.strictEqual(sim.now() - before, 25_000)
      }))
  })
})

describe("the clocks of nodes", () => {
  const times = Effect.all([
    Clock.currentTimeMillis,
    Effect.map(Clock.monotonicTimeNanos, (nanos) => Number(nanos) / 1e6)
  ])

  it("a jump of the wall clock does not change when timers fire", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.clockJump("n1", "5 minutes", { at: "1 second" }))
        yield* sim.advance("2 seconds")
        const [wall, monotonic] = yield* sim.on("n0", times)
        const [ahead, same] = yield* sim.on("n1", times)
        assert.strictEqual(ahead - wall, 300_000)
        assert.strictEqual(same, monotonic)
        const before = sim.now()
        yield* sim.on("n1", Effect.sleep("10 seconds"))
        assert.strictEqual(sim.now() - before, 10_000)
      }))
  })

  it("the clock of a node can run at twice the normal rate for some time", () => {
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const [wall, monotonic] = yield* sim.on("n0", times)
        const start = sim.now()
        yield* sim.inject(Fault.clockDrift("n0", 2, { for: "10 seconds" }))
        yield* sim.on("n0", Effect.sleep("3 seconds"))
        assert.strictEqual(sim.now() - start, 1500)
        yield* sim.advance("18500 millis")
        const [later, after] = yield* sim.on("n0", times)
        // 10 s at twice the normal rate, and 10 s at the normal rate
        assert.deepStrictEqual([later - wall, after - monotonic], [30_000, 30_000])
      }))
  })

  it("membership works even if clocks are wrong by an hour", () => {
    Simulation.runSync({ nodes: 4 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.inject([
          Fault.clockJump("n1", "1 hour"),
          Fault.clockJump("n2", "-1 hour"),
          Fault.crash("n2", { at: "1 second", for: "20 seconds" })
        ])
        yield* sim.advance("25 seconds")
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
      }))
  })
})

describe("link faults", () => {
  it("a link fault changes only the given links, and only for its duration", () => {
    Simulation.runSync({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        const lost: Array<string> = []
        yield* sim.observe((event) => {
          if (event._tag === "DatagramDropped") lost.push(`${event.from} ${event.to}`)
        })
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.inject(Fault.link(["n0"], { loss: 1 }, { to: ["n1"], for: "10 seconds" }))
        yield* sim.advance("10 seconds")
        const [a, b] = sim.nodes.map(({ address }) => address)
        assert.sameMembers([...new Set(lost)], [`${a} ${b}`, `${b} ${a}`])
        lost.length = 0
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(lost, [])
      }))
  })

  it.each([true, false])("a link fault spares the datagrams to its group only with `oneWay` (%s)", (oneWay) => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const senders = new Set<Address.Address>()
        yield* sim.observe((event) => {
          if (event._tag === "DatagramDropped") senders.add(event.from)
        })
        yield* sim.inject(Fault.link(["n0"], { loss: 1 }, { oneWay }))
        yield* sim.advance("3 seconds")
        const [a, b] = sim.nodes.map(({ address }) => address)
        assert.sameMembers([...senders], oneWay ? [a!] : [a!, b!])
      }))
  })

  it("a link fault can change only one direction of a link", () => {
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.oneWayPartition(["n0"], ["n1"]))
        const [a, b] = sim.nodes.map(({ address }) => address)
        assert.isFalse(sim.network.isConnected(a!, b!))
        assert.isTrue(sim.network.isConnected(b!, a!))
      }))
  })
})

describe("outages of the store", () => {
  it.each(
    [
      ["stall", "takes effect and is answered after the outage", {
        isApplied: false,
        during: undefined,
        after: "Success"
      }],
      ["refuse", "fails without an effect", { isApplied: false, during: "Failure", after: "Failure" }],
      ["mute", "takes effect, and is never answered", { isApplied: true, during: undefined, after: undefined }],
      ["slow", "takes effect, and is answered during the outage", {
        isApplied: true,
        during: "Success",
        after: "Success"
      }],
      ["late", "takes effect, and is answered after the outage", {
        isApplied: true,
        during: undefined,
        after: "Success"
      }]
    ] as const
  )("in the mode %s, a write %s", (mode, _, expected) => {
    Simulation.runSync({ nodes: 2, layer: SimulatedOrders }, (sim) =>
      Effect.gen(function*() {
        const by = mode === "late" ? "3 seconds" : undefined
        yield* sim.inject(Fault.storeOutage({ mode, by, group: ["n0"], for: "2 seconds" }))
        const call = Orders.use(({ add }) => add)
        const write = yield* sim.on("n0", Effect.forkScoped(call))
        yield* sim.advance("1 second")
        const isApplied = (yield* sim.on("n1", Orders.use(({ count }) => count))) > 0
        const during = write.pollUnsafe()?._tag
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual({ isApplied, during, after: write.pollUnsafe()?._tag }, expected)
      }))
  })
})

describe("disk faults", () => {
  it("writes fail while the fault is active", () => {
    Simulation.runSync({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        const write = sim.on("n0", Effect.exit(KeyValueStore.KeyValueStore.use((store) => store.set("key", "value"))))
        yield* sim.inject(Fault.disk("n0", { for: "5 seconds" }))
        assert.strictEqual((yield* write)._tag, "Failure")
        yield* sim.advance("5 seconds")
        assert.strictEqual((yield* write)._tag, "Success")
      }))
  })
})

describe("faults under Effect's TestClock", () => {
  it.effect("faults start and end at the same times as in virtual time", () =>
    Effect.gen(function*() {
      const sim = yield* Simulation.make({ nodes: 3 })
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      yield* sim.inject([
        Fault.pause("n1", { at: "1 second", for: "5 seconds" }),
        Fault.crash("n2", { at: "2 seconds", for: "20 seconds" })
      ])
      yield* sim.advance("3 seconds")
      const before = sim.now()
      yield* sim.on("n1", Effect.void)
      assert.isAtLeast(sim.now() - before, 3000)
      yield* sim.advance("20 seconds")
      yield* sim.until(sim.isAgreed, { atMost: "35 seconds" })
    }).pipe(Effect.provide(SimulatedNetwork.layer())))
})
