/** Tests the rule that the latest time wins. */
import { ReplicatedMap } from "@effect-gossip/core"
import { Status } from "@effect-gossip/core/Status"
import { Fault, Latency } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Clock, Effect, Layer } from "effect"
import { awaitReady, hour, launch, moveClocks, names, Pages, read, type Sim, withDisk, write } from "./clocks.ts"

const inMemory = { nodes: names, gossip: { seeds: names }, layer: Pages.layer }
const durable = { ...inMemory, layer: withDisk }

const start = (sim: Sim, name: string) => Effect.andThen(launch(sim, name), sim.advance("5 seconds"))
const restart = (sim: Sim, nodes: ReadonlyArray<string>) =>
  Effect.forEach(nodes, (name) => Effect.andThen(sim.stop(name), start(sim, name)))

/** The monotonic clock of the machine stands still, and its wall clock is correct when it wakes. */
const sleep = (sim: Sim, name: string, millis: number) =>
  sim.inject([
    Fault.pause(name, { for: millis }),
    Fault.clockDrift(name, 0.01, { for: millis }),
    Fault.clockJump(name, millis * 0.99, { at: millis - 10 })
  ])

const assertSettlesOn = Effect.fnUntraced(function*(sim: Sim, value: string | undefined) {
  yield* sim.advance("2 minutes")
  assert.deepStrictEqual(yield* read(sim), sim.running().map(() => value))
})

const warnsOfClock = (sim: Sim, name: string) =>
  Effect.map(
    sim.on(name, Status.use(({ get }) => get)),
    ({ problems }) => problems.some(({ kind }) => kind === "WrongClock")
  )

describe("with right clocks", () => {
  it.simulation(
    "a listener gets no write again after a sleep",
    { nodes: 1, layer: Pages.layer },
    Effect.fnUntraced(function*(sim: Sim) {
      let changes = 0
      yield* sim.on("n0", Pages.use((map) => map.listen(() => Effect.sync(() => changes++))))
      yield* sim.advance("40 seconds")
      yield* write(sim, "n0", "value")
      yield* sleep(sim, "n0", 120_000)
      yield* sim.advance(130_000)
      assert.strictEqual(changes, 1)
    })
  )

  // At the age of 0 s, the node is still in its first sync.
  for (const [age, millis] of [[0, 20_000], [70, 40_000], [70, 600_000]] as const) {
    for (const value of ["new", undefined]) {
      it.simulation(
        `an offline write at the age of ${age} s loses to a write of ${value} during a sleep of ${millis} ms`,
        durable,
        Effect.fnUntraced(function*(sim: Sim) {
          yield* sim.advance("40 seconds")
          yield* sim.stop("n2")
          const partition = yield* sim.partition(["n2"])
          yield* start(sim, "n2")
          yield* sim.advance(age * 1000)
          yield* write(sim, "n2", "old")
          yield* sleep(sim, "n2", millis)
          yield* sim.advance(millis / 2)
          yield* write(sim, "n0", value)
          yield* sim.advance(millis / 2)
          yield* partition.heal
          yield* assertSettlesOn(sim, value)
          assert.isFalse(yield* warnsOfClock(sim, "n2"))
        })
      )
    }
  }
})

describe.each([["an hour", hour], ["300 days", 7200 * hour]])("after clocks were %s ahead", (_, ahead) => {
  for (const value of ["new", undefined]) {
    it.simulation(
      `an old disk does not undo the write of ${value}`,
      durable,
      Effect.fnUntraced(function*(sim: Sim) {
        yield* write(sim, "n0", "old")
        yield* sim.stop("n2")
        yield* moveClocks(sim, names, ahead)
        yield* write(sim, "n0", value)
        yield* restart(sim, ["n0"])
        yield* moveClocks(sim, names, -ahead)
        yield* start(sim, "n2")
        yield* assertSettlesOn(sim, value)
      })
    )
  }

  it.simulation(
    "a node becomes ready if a key was deleted before the last deploy",
    inMemory,
    Effect.fnUntraced(function*(sim: Sim) {
      yield* moveClocks(sim, names, ahead)
      yield* write(sim, "n0", undefined)
      yield* sim.advance("2 minutes")
      yield* restart(sim, names)
      yield* moveClocks(sim, names, -ahead)
      yield* restart(sim, ["n0"])
      yield* awaitReady(sim, "n0")
    })
  )

  it.simulation(
    "a node becomes ready if most members are new workers without the map",
    {
      ...inMemory,
      layer: ({ name }) => names.includes(name) ? Pages.layer : Layer.empty as never
    },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.stop("n2")
      yield* moveClocks(sim, names, ahead)
      yield* write(sim, "n0", "old")
      yield* restart(sim, ["n0"])
      yield* moveClocks(sim, names, -ahead)
      for (const name of ["w1", "w2", "w3"]) yield* sim.join(name)
      yield* start(sim, "n2")
      yield* awaitReady(sim, "n2")
    })
  )

  it.simulation(
    "a later entry with a time to live survives a deploy",
    durable,
    Effect.fnUntraced(function*(sim: Sim) {
      yield* moveClocks(sim, names, ahead)
      yield* write(sim, "n0", "value", "other")
      yield* restart(sim, ["n0"])
      yield* moveClocks(sim, names, -ahead, 70_000)
      yield* write(sim, "n0", "new", "home", hour / 2)
      yield* restart(sim, names)
      yield* assertSettlesOn(sim, "new")
    })
  )

  it.simulation(
    "an earlier entry with a time to live survives a deploy and new nodes",
    { ...durable, link: { latency: Latency.uniform(1, 20) } },
    Effect.fnUntraced(function*(sim: Sim) {
      yield* sim.advance("40 seconds")
      yield* sim.stop("n0")
      yield* write(sim, "n1", "live", "home", hour / 2)
      yield* moveClocks(sim, ["n0"], ahead)
      yield* start(sim, "n0")
      yield* write(sim, "n1", "value", "other")
      yield* moveClocks(sim, ["n0"], -ahead)
      yield* restart(sim, names)
      for (const name of ["n3", "n4"]) yield* Effect.andThen(sim.join(name), sim.advance("15 seconds"))
      yield* assertSettlesOn(sim, "live")
    })
  )
})

it.simulation(
  "the nodes stay quiet after their clocks were corrected by different amounts",
  inMemory,
  Effect.fnUntraced(function*(sim: Sim) {
    yield* moveClocks(sim, names, hour, 60_000)
    yield* write(sim, "n0", "value")
    yield* moveClocks(sim, ["n0"], -hour - 60_000)
    yield* moveClocks(sim, ["n1", "n2"], -hour, 0)
    const before = sim.network.totals().datagramBytesSent
    // Check often, because traffic that doubles with each round trip would soon fill the heap.
    for (let step = 0; step < 2000; step++) {
      yield* sim.advance(5)
      assert.isBelow(sim.network.totals().datagramBytesSent - before, 50_000)
    }
  })
)

it.simulation(
  "the problem of a wrong clock ends with its correction",
  inMemory,
  Effect.fnUntraced(function*(sim: Sim) {
    yield* moveClocks(sim, ["n0"], hour)
    assert.isTrue(yield* warnsOfClock(sim, "n0"))
    yield* moveClocks(sim, ["n0"], -hour)
    for (const name of names) assert.isFalse(yield* warnsOfClock(sim, name))
  })
)

it.simulation(
  "a lead survives a deploy, and ends with a stop of all nodes and an import",
  inMemory,
  Effect.fnUntraced(function*(sim: Sim) {
    const lead = sim.on(
      "n1",
      Effect.gen(function*() {
        const { timestamp } = yield* Pages.use((map) => map.set("home", "value"))
        return timestamp.millis - (yield* Clock.currentTimeMillis)
      })
    )
    yield* moveClocks(sim, ["n0"], hour)
    yield* moveClocks(sim, ["n0"], -hour)
    yield* restart(sim, names)
    assert.closeTo(yield* lead, hour, 1000)

    const entries = yield* sim.on("n1", Pages.use((map) => map.entries))
    for (const name of names) yield* sim.kill(name)
    for (const name of names) yield* start(sim, name)
    yield* sim.on("n0", Pages.use((map) => map.setAll(entries.filter(ReplicatedMap.isReadable))))
    yield* assertSettlesOn(sim, "value")
    assert.closeTo(yield* lead, 0, 1000)
  })
)

// The entry is only at risk if the first sweep falls between two summaries, so the test tries several timings.
const timings = [10_000, 12_500, 15_000].flatMap((delay) => [{ delay, lead: 0 }, { delay, lead: 2 * hour }])
for (const { delay, lead } of timings) {
  it.simulation(
    `a peer that has not yet heard of a clock that is ahead keeps an expiring entry (after ${delay} ms, lead ${lead} ms)`,
    { ...durable, link: { latency: Latency.uniform(5, 20) } },
    Effect.fnUntraced(function*(sim: Sim) {
      if (lead > 0) yield* moveClocks(sim, ["n0"], lead, 0)
      yield* sim.advance(delay)
      if (lead > 0) yield* moveClocks(sim, ["n0"], -lead, 7500)
      yield* write(sim, "n1", "live", "home", hour / 2)
      for (const name of ["n1", "n2"]) yield* sim.kill(name)
      yield* moveClocks(sim, ["n0"], lead + hour, 2000)
      yield* write(sim, "n0", "value", "other")
      yield* sim.kill("n0")
      for (const name of ["n1", "n0"]) yield* sim.start(name)
      yield* sim.advance("1 minute")
      const [, atPeer] = yield* read(sim)
      assert.strictEqual(atPeer, "live")
    })
  )
}
