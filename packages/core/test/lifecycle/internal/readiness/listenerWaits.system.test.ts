/** Tests the deadline for listeners, and the listeners that a program starts after its layers. */
import { Readiness, ReplicatedMap } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Latch, Layer, Schema, type Scope } from "effect"
import { recordListenerLogs } from "../../../support/listenerLogs.ts"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.Int, value: Schema.Boolean }) {}

type Work = Effect.Effect<unknown, Error, Flags | Simulation.Services | Scope.Scope>

const ready = Readiness.Readiness.use((readiness) => readiness.await)
const fill = Flags.use((flags) => flags.setAll(Array.from({ length: 200 }, (_, index) => [index, true] as const)))

/** Starts a listener that needs some milliseconds for each of the 200 entries. */
const listen = (millis: number, table = new Set<number>()) =>
  Flags.use((flags) =>
    flags.listen((change) => Effect.delay(Effect.sync(() => change._tag === "Set" && table.add(change.key)), millis))
  )

/** Gets a connection each 3 s, whose listener needs 4 s. */
const serve = Effect.scoped(Effect.andThen(listen(20), Effect.sleep("30 seconds"))).pipe(
  Effect.forkScoped({ startImmediately: true }),
  Effect.andThen(Effect.sleep("3 seconds")),
  Effect.forever,
  Effect.forkScoped({ startImmediately: true })
)

/** Lets a node join whose layer runs `inLayer`, and then runs `program` there. */
const joins = (title: string, inLayer: Work, program: Work): void => {
  const layer = ({ name }: Simulation.SimulatedNode) =>
    Layer.provideMerge(Layer.effectDiscard(name === "n0" ? Effect.void : inLayer), Flags.layer)
  it.simulation(title, { nodes: 2, start: false, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.start("n0")
      yield* sim.on("n0", fill)
      yield* sim.start("n1")
      yield* sim.on("n1", program)
    }))
}

describe("the deadline", () => {
  joins("lets a server with a listener for each connection become ready", serve, Effect.timeout(ready, "11 seconds"))

  const table = new Set<number>()
  joins(
    "leaves its time to a listener after a migration of 20 s",
    Effect.all([listen(20), Effect.sleep("20 seconds"), listen(20, table)]),
    Effect.map(ready, () => assert.strictEqual(table.size, 200))
  )

  const last = new Set<number>()
  joins(
    "does not run while further layers are built",
    Effect.all([listen(40), Effect.sleep("7 seconds"), listen(40, last)]),
    Effect.map(ready, () => assert.strictEqual(last.size, 200))
  )

  const besideWorker = new Set<number>()
  joins(
    "begins anew after the build, although a worker that a layer has forked awaits readiness",
    Effect.all([listen(40), Effect.forkScoped(ready), Effect.sleep("7 seconds"), listen(40, besideWorker)]),
    Effect.map(ready, () => assert.strictEqual(besideWorker.size, 200))
  )

  const openRooms = Readiness.Readiness.use(({ add }) => add("synced room", "a connection has opened a map")).pipe(
    Effect.andThen(Effect.sleep("100 millis")),
    Effect.scoped,
    Effect.delay("3 seconds"),
    Effect.forever,
    Effect.forkScoped
  )
  joins(
    "does not begin anew after another condition was missing",
    Effect.all([serve, openRooms]),
    Effect.timeout(ready, "12 seconds")
  )

  joins(
    "ends for a layer that awaits readiness beside a handler that hangs",
    Effect.andThen(listen(1e9), Effect.timeout(ready, "15 seconds")),
    ready
  )

  joins(
    "has one condition for all listeners of a map",
    Effect.replicateEffect(listen(20), 5),
    Readiness.Readiness.use(({ check }) =>
      Effect.map(check, (missing) => assert.lengthOf(missing.filter(({ name }) => name.startsWith("listened")), 1))
    )
  )
})

describe("a listener in the program", () => {
  const migration = Effect.sleep("1 second")
  const hasAllEntries = Effect.gen(function*() {
    const table = new Set<number>()
    yield* listen(1, table)
    yield* ready
    assert.strictEqual(table.size, 200)
  })
  joins("delays `await`", Effect.void, hasAllEntries)

  /** Starts a listener whose handler awaits readiness. Returns a wait for the end of that first call. */
  const listenAndAsk = Effect.gen(function*() {
    const handled = Latch.makeUnsafe()
    yield* Flags.use((flags) => flags.listen(() => Effect.andThen(ready, handled.open)))
    return { handled: Effect.timeout(handled.await, "1 second") }
  })
  const untilReady = Readiness.Readiness.use(({ isReady }) =>
    Effect.repeat(Effect.delay(isReady, 10), { until: (value) => value })
  )
  joins(
    "does not wait for itself, nor for another one whose handler awaits readiness",
    Effect.void,
    Effect.gen(function*() {
      yield* untilReady
      for (const { handled } of yield* Effect.all([listenAndAsk, listenAndAsk])) yield* handled
    })
  )
  joins(
    "waits in its handler for another listener that still catches up",
    Effect.void,
    Effect.gen(function*() {
      yield* untilReady
      const table = new Set<number>()
      yield* listen(1, table)
      yield* (yield* listenAndAsk).handled
      assert.strictEqual(table.size, 200)
    })
  )
  joins("delays `await` after a migration", migration, hasAllEntries)
  joins("delays `await`, although a layer has awaited readiness", ready, hasAllEntries)
  joins(
    "delays `await` only until the deadline",
    migration,
    Effect.andThen(listen(1e9), Effect.timeout(ready, "11 seconds"))
  )
  joins("does not delay a later `await`", migration, Effect.all([ready, listen(20), Effect.timeout(ready, 10)]))

  const isReady = Readiness.Readiness.use((readiness) => readiness.isReady)
  joins("leaves the node ready", migration, Effect.map(Effect.andThen(listen(20), isReady), assert.isTrue))

  it.simulation(
    "causes no warning if the program never awaits readiness",
    { nodes: 1, layer: Flags.layer },
    (sim) =>
      Effect.gen(function*() {
        const { layer, lines } = recordListenerLogs()
        yield* sim.on("n0", fill)
        yield* sim.on("n0", Effect.provide(serve, layer))
        yield* sim.advance("1 minute")
        assert.isEmpty(lines.filter(({ level }) => level === "Warn"))
      })
  )
})
