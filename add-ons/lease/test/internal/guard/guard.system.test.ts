import { Status } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import { logTo } from "../../../../../packages/core/test/support/logs.ts"
import { scaled } from "../../../../../packages/core/test/support/scale.ts"

const blue = ["n0", "n1", "n2"]
const green = blue.map((name) => `${name}.1`)
const duration = 1000
const store = () => LeaseTest.layer({ duration })
const otherStore = () =>
  Layer.provide(Lease.layer({ duration }), Layer.succeed(LeaseStore.LeaseStore, Effect.runSync(LeaseStore.makeMemory)))

const Job = Layer.effectDiscard(Effect.forkScoped(Effect.forever(Effect.ignore(Lease.withLease("job", Effect.never)))))
const holds = Lease.Lease.useSync((lease) => lease.holds("job"))
const isReady = Readiness.use(({ isReady }) => isReady)

describe("new nodes with another store", () => {
  const optionsOf = (seed: number, nodes = blue): Simulation.RunOptions<Lease.Lease, unknown> => {
    const [before, after] = [store(), otherStore()]
    return {
      nodes,
      seed,
      hosts: { service: ({ running }) => running },
      gossip: { seeds: ["service"] },
      layer: ({ name }) => Layer.provideMerge(Job, blue.includes(name) ? before : after),
      invariants: [LeaseTest.oneHolder],
      checkEvery: "50 millis"
    }
  }

  it("are not ready and take no lease until the old nodes stop", () =>
    Simulation.runSync(optionsOf(1), (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        for (const name of green) yield* sim.join(name)
        yield* sim.advance("5 seconds")
        assert.deepStrictEqual(yield* Effect.filter(sim.running(), (name) => sim.peek(name, isReady)), blue)
        for (const name of blue) yield* sim.stop(name)
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(yield* Effect.filter(green, (name) => sim.peek(name, isReady)), green)
        assert.lengthOf(yield* Effect.filter(green, (name) => sim.peek(name, holds)), 1)
      })))

  it("step back if their first lookups have hidden the old nodes", () => {
    const service = ({ now, running }: Simulation.Lookup) =>
      running.filter((name) => now < 2000 || now > 2500 || green.includes(name))
    Simulation.runSync({ ...optionsOf(1), hosts: { service }, invariants: [] }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("2 seconds")
        for (const name of green) yield* sim.join(name)
        // A new node normally finds the old ones in one of its checks of the first 9 s, and its lease ends 1 s later.
        // The next two checks follow after about 12 and 16 s.
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(yield* Effect.filter(sim.running(), (name) => sim.peek(name, isReady)), blue)
        assert.isEmpty(yield* Effect.filter(green, (name) => sim.peek(name, holds)))
      }))
  })

  it("cause no second holder if all nodes start at once", () =>
    Simulation.runSync(optionsOf(1, [...blue, ...green]), (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("8 seconds")
        assert.lengthOf(yield* Effect.filter(sim.running(), (name) => sim.peek(name, isReady)), 3)
      })))

  it("cause no second holder in deploys with crashes and pauses", { timeout: 3_600_000 }, () => {
    const deploys = [Operation.blueGreen(), Operation.rollingDeploy({ surge: 1 }), Operation.rollingDeploy()]
    for (let seed = 0; seed < scaled(6, 300); seed++) {
      const faults = blue.map((name, index) => {
        const time = { at: 2000 + (seed * 7 + index * 11) % 23 * 250, for: 500 + seed % 7 * 500 }
        return (seed + index) % 2 === 0 ? Fault.pause(name, time) : Fault.crash(name, time)
      })
      // most of these deploys never finish, because the new nodes are not ready
      Simulation.runSync(
        { ...optionsOf(seed), faults },
        (sim) =>
          sim.perform(deploys[seed % deploys.length]!).pipe(
            Effect.delay("3 seconds"),
            Effect.timeoutOption("20 seconds")
          )
      )
    }
  })
})

it("finds a rival through a seed that has found it", () => {
  const other = otherStore()
  Simulation.runSync({
    nodes: blue,
    hosts: { first: ({ running }) => running.filter((name) => name === green[0]) },
    gossip: ({ name }) => ({ seeds: [green.indexOf(name) > 0 ? "first" : "n0"] }),
    layer: ({ name }) => Layer.provideMerge(Job, blue.includes(name) ? store() : other),
    invariants: [LeaseTest.oneHolder]
  }, (sim) => Effect.gen(function*() {
    yield* sim.advance(2000)
    yield* Effect.forEach(green, sim.join)
    yield* sim.advance(4000)
  }))
})

it("finds a rival behind a seed that uses no leases", () => {
  Simulation.runSync({
    nodes: ["n0", "n1"],
    gossip: { seeds: ["n0"] },
    layer: ({ name }) => name === "n0" ? Layer.empty : Layer.provide(Job, name === "n1" ? store() : otherStore())
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance(2000)
      yield* sim.join("n2")
      yield* sim.advance(4000)
      const { events, notReady } = yield* sim.on("n2", Status.Status.use(({ get }) => get))
      assert.match(notReady[0]!.reason, /^n1 at .* uses the lease store/)
      assert.notInclude(events.map(({ kind }) => kind), "LeaseGranted")
    }))
})

it("only warns of a rival after its first minute", () => {
  const lines: Array<string> = []
  const logger = logTo(lines)
  Simulation.runSync({
    nodes: 2,
    minimumLogLevel: "Warn",
    faults: [Fault.partition(["n1"], { for: "70 seconds" })],
    parts: logger,
    layer: otherStore
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("130 seconds")
      assert.lengthOf(yield* Effect.filter(sim.running(), (name) => sim.peek(name, isReady)), 2)
      assert.include(lines.join(), "leases can have two holders while both nodes run")
      const isReported = Effect.map(
        sim.peek("n0", Status.Status.use(({ get }) => get)),
        ({ problems }) => problems.some(({ kind }) => kind === "WrongLeases")
      )
      assert.isTrue(yield* isReported)
      yield* sim.stop("n1")
      yield* sim.until(Effect.map(isReported, (is) => !is), { atMost: "65 seconds", every: "5 seconds" })
    }))
})

it("tells two stores apart if the application gives `Random` a seed", () => {
  const seeded = Layer.effectContext(Random.withSeed(Layer.build(Lease.layer()), "fixed"))
  Simulation.runSync(
    { nodes: 2, layer: Layer.provide(seeded, LeaseStore.layerMemory) },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("8 seconds")
        assert.lengthOf(yield* Effect.filter(sim.running(), (name) => sim.peek(name, isReady)), 1)
      })
  )
})
