import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { GCounter, LWWRegister, ORMap, ORSet, PNCounter } from "../../src/crdt/Crdt.ts"
import * as ReplicaStore from "../../src/replication/ReplicaStore.ts"
import * as ReplicatedCrdt from "../../src/replication/ReplicatedCrdt.ts"
import { reasonTagOf } from "../support/failures.ts"
import { breakProtocol } from "./breaking.ts"

const { decrement, increment } = PNCounter
const Tags = ORSet(Schema.String)
const Leader = LWWRegister(Schema.String)
const Stock = ORMap({ key: Schema.String, value: PNCounter })

class Visits extends ReplicatedCrdt.Service<Visits>()("test/Visits", { crdt: PNCounter }) {}
class Labels extends ReplicatedCrdt.Service<Labels>()("test/Labels", { crdt: Tags }) {}
class Leads extends ReplicatedCrdt.Service<Leads>()("test/Leads", { crdt: Leader }) {}
class Stocks extends ReplicatedCrdt.Service<Stocks>()("test/Stocks", { crdt: Stock }) {}

const all = Layer.mergeAll(Visits.layer, Labels.layer, Leads.layer, Stocks.layer)
const durable = all.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()))

type Sim = Simulation.Simulation<Visits | Labels | Leads | Stocks>

const visits = <A, E>(sim: Sim, name: string, use: (visits: Visits["Service"]) => Effect.Effect<A, E>) =>
  sim.on(name, Visits.use(use))
const count = (by: number) => (visits: Visits["Service"]) =>
  visits.update((state, writer) => increment(state, writer, by))
const valueOf = (sim: Sim, name: string) => visits(sim, name, (visits) => visits.value)

describe("ReplicatedCrdt", () => {
  it.each([
    { existing: 0, added: 500_000 },
    { existing: 0, added: 2_000_000 },
    { existing: 200_000, added: 1_000_000 }
  ])("fails with EntryTooLarge if an update adds $added bytes to $existing", ({ added, existing }) => {
    const add = (size: number) =>
      Labels.use((labels) => labels.update((state, writer) => Tags.add(state, writer, "x".repeat(size))))
    const addBoth = Effect.andThen(add(existing), Effect.flip(add(added)))
    const { reason } = Simulation.runSync({ nodes: 1, layer: Labels.layer }, (sim) => sim.on("n0", addBoth))
    assert(reason._tag === "EntryTooLarge")
    assert.approximately(reason.size, existing + added, 100)
  })

  it("counts all increments, including those during a partition", () => {
    Simulation.runSync({ nodes: 4, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const partition = yield* sim.partition(["n2", "n3"])
        for (const name of sim.running()) {
          for (let i = 0; i < 10; i++) yield* visits(sim, name, (visits) => visits.update(increment))
          yield* visits(sim, name, (visits) => visits.update((state, writer) => decrement(state, writer, 3)))
        }
        yield* sim.advance("3 seconds")
        assert.strictEqual(yield* valueOf(sim, "n0"), 14)
        assert.strictEqual(yield* valueOf(sim, "n3"), 14)
        yield* partition.heal
        yield* sim.advance("1 minute")
        for (const name of sim.running()) assert.strictEqual(yield* valueOf(sim, name), 28)
      }))
  })

  it("continues with the stored count after a restart", () => {
    Simulation.runSync({ nodes: 2, layer: durable }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        for (let life = 1; life <= 4; life++) {
          for (let i = 0; i < 5; i++) yield* visits(sim, "n0", (visits) => visits.update(increment))
          yield* sim.crash("n0")
          yield* sim.advance("1 second")
          yield* sim.start("n0")
          assert.strictEqual(yield* valueOf(sim, "n0"), 5 * life)
        }
        yield* sim.advance("20 seconds")
        assert.strictEqual(yield* valueOf(sim, "n1"), 20)
      }))
  })

  it("counts increments from a node with a wrong clock, and reports when they are stable", () => {
    Simulation.runSync({ nodes: 3, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        yield* visits(sim, "n2", (visits) => visits.update(increment))
        yield* sim.advance("1 second")
        yield* sim.stop("n2")
        yield* sim.inject(Fault.clockJump("n2", "-1 hour"))
        yield* sim.start("n2")
        yield* sim.inject(Fault.clockJump("n1", "1 hour"))
        for (const name of ["n1", "n2"]) {
          const version = Option.getOrThrow(yield* visits(sim, name, (visits) => visits.update(increment)))
          yield* visits(sim, name, (visits) => visits.awaitStable(version, { timeout: "10 seconds" }))
        }
        for (const name of sim.running()) assert.strictEqual(yield* valueOf(sim, name), 3)
      }))
  })

  it("counts correctly after the counts of earlier processes were combined and the clock was set back", () => {
    Simulation.runSync({ nodes: 2, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        for (let life = 0; life < 18; life++) {
          yield* visits(sim, "n1", (visits) => visits.update(increment))
          yield* sim.advance(life === 17 ? "20 seconds" : "1 second")
          yield* sim.stop("n1")
          if (life === 17) yield* sim.inject(Fault.clockJump("n1", "-1 hour"))
          yield* sim.start("n1")
        }
        yield* sim.advance("2 seconds")
        yield* visits(sim, "n1", (visits) => visits.update(increment))
        yield* sim.advance("2 seconds")
        for (const name of sim.running()) assert.strictEqual(yield* valueOf(sim, name), 19)
      }))
  })

  it("counts an update only once, even if the node has a defect before the update is stored", () => {
    const layer = durable
    Simulation.runSync({ nodes: 2, allowDefects: true, layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const disk = yield* sim.disk("n0")
        disk.setFaultsUnsafe({ latency: 200 })
        // cause the defect before the commit, during it, and after it but before the acknowledgement
        for (const [at, count] of [[1, 1], [50, 2], [199, 3]] as const) {
          const counting = yield* Effect.forkScoped(visits(sim, "n0", (visits) => visits.update(increment)))
          yield* sim.advance(at)
          yield* Effect.forkScoped(sim.on("n0", breakProtocol("replication")))
          yield* sim.advance("10 seconds")
          const version = Option.getOrThrow(yield* Fiber.join(counting))
          yield* visits(sim, "n0", (visits) => visits.awaitStable(version, { timeout: "10 seconds" }))
          assert.strictEqual(yield* valueOf(sim, "n0"), count)
          assert.strictEqual(yield* valueOf(sim, "n1"), count)
        }
      }))
  })

  it("emits the current value and each change; a slow subscriber gets only the latest value", () => {
    Simulation.runSync({ nodes: 2, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const told: Array<number> = []
        const changes = yield* sim.on("n1", Visits.useSync((visits) => visits.changes))
        yield* Effect.forkScoped(
          Stream.runForEach(
            changes,
            (value) => Effect.andThen(Effect.sync(() => void told.push(value)), Effect.sleep("1 second"))
          ),
          { startImmediately: true }
        )
        for (let i = 0; i < 30; i++) {
          yield* visits(sim, "n0", (visits) => visits.update(increment))
          yield* sim.advance("100 millis")
        }
        yield* sim.advance("3 seconds")
        assert.strictEqual(told[0], 0)
        assert.strictEqual(told.at(-1), 30)
        assert.isBelow(told.length, 8)
      }))
  })

  it("supports sets, registers and maps of counters", () => {
    Simulation.runSync({ nodes: 3, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        yield* sim.on("n0", Labels.use((labels) => labels.update((state, writer) => Tags.add(state, writer, "red"))))
        yield* sim.on("n1", Labels.use((labels) => labels.update((state, writer) => Tags.add(state, writer, "blue"))))
        yield* sim.advance("1 second")
        yield* sim.on("n2", Labels.use((labels) => labels.update((state) => Tags.remove(state, "red"))))
        yield* sim.on(
          "n1",
          Stocks.use((stocks) =>
            stocks.update((state, writer) => Stock.update(state, "apples", (apples) => increment(apples, writer, 7)))
          )
        )
        for (const [name, leader] of [["n0", "a"], ["n2", "c"], ["n1", "b"]] as const) {
          yield* sim.on(
            name,
            Leads.use((leads) => leads.update((state, writer) => Leader.set(state, writer, leader)))
          )
          yield* sim.advance("500 millis")
        }
        for (const name of sim.running()) {
          assert.deepStrictEqual(yield* sim.on(name, Labels.use((labels) => labels.value)), ["blue"])
          assert.deepStrictEqual(yield* sim.on(name, Stocks.use((stocks) => stocks.value)), [["apples", 7]])
          assert.deepStrictEqual(yield* sim.on(name, Leads.use((leads) => leads.value)), Option.some("b"))
        }
      }))
  })

  it("a write to a register in an ORMap replaces the value that its node has read, whatever the clocks show", () => {
    const Leaders = ORMap({ key: Schema.String, value: Leader })
    class Teams extends ReplicatedCrdt.Service<Teams>()("test/Teams", { crdt: Leaders }) {}
    const elect = (leader: string) =>
      Teams.use((teams) =>
        teams.update((state, writer) => Leaders.update(state, "red", (old) => Leader.set(old, writer, leader)))
      )
    const read = Teams.use((teams) => teams.value)
    Simulation.runSync({ nodes: 2, layer: Teams.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.clockJump("n1", "2 seconds"))
        yield* sim.on("n1", elect("ann"))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(yield* sim.on("n0", read), [["red", Option.some("ann")]])
        yield* sim.on("n0", elect("bob"))
        yield* sim.advance("1 second")
        for (const name of sim.running()) {
          assert.deepStrictEqual(yield* sim.on(name, read), [["red", Option.some("bob")]])
        }
      }))
  })

  it("the later of two concurrent writes to a register wins, even if the earlier writer's clock is an hour ahead", () => {
    const elect = (leader: string) =>
      Leads.use((leads) => leads.update((state, writer) => Leader.set(state, writer, leader)))
    Simulation.runSync({ nodes: 3, layer: Leads.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.clockJump("n1", "1 hour"))
        yield* sim.advance("10 seconds")
        const partition = yield* sim.partition(["n1"])
        yield* sim.on("n1", elect("ann"))
        yield* sim.advance("1 second")
        yield* sim.on("n0", elect("bob"))
        yield* partition.heal
        yield* sim.advance("10 seconds")
        for (const name of sim.running()) {
          assert.deepStrictEqual(yield* sim.on(name, Leads.use((leads) => leads.value)), Option.some("bob"))
        }
      }))
  })

  it("stores a copy of a value, without later changes and without fields outside the schema", () => {
    const Owner = LWWRegister(Schema.Struct({ roles: Schema.Array(Schema.String) }))
    class Owners extends ReplicatedCrdt.Service<Owners>()("test/Owners", { crdt: Owner }) {}
    Simulation.runSync({ nodes: 1, layer: Owners.layer }, (sim) =>
      Effect.gen(function*() {
        const owner = { roles: ["reader"], passwordHash: "secret" }
        yield* sim.on("n0", Owners.use((owners) => owners.update((state, writer) => Owner.set(state, writer, owner))))
        owner.roles.push("admin")
        const stored = yield* sim.on("n0", Owners.use((owners) => owners.value))
        assert.deepStrictEqual(Option.getOrThrow(stored), { roles: ["reader"] })
      }))
  })

  it("an element or a key that fails a new check can be removed, but only with `overwriteUnreadable`", () => {
    const release = (key: Schema.Codec<string>) => {
      const set = ORSet(key)
      return { set, map: ORMap({ key, value: set }) }
    }
    const older = release(Schema.String)
    const { map, set } = release(Schema.String.check(Schema.isMaxLength(5)))
    class Older extends ReplicatedCrdt.Service<Older>()("test/Words", { crdt: older.map }) {}
    class Newer extends ReplicatedCrdt.Service<Newer>()("test/Words", { crdt: map }) {}
    Simulation.runSync({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        const scope = yield* Effect.scope
        const writer = Context.get(yield* sim.on("n0", Layer.buildWithScope(Older.layer, scope)), Older)
        const newer = Context.get(yield* sim.on("n1", Layer.buildWithScope(Newer.layer, scope)), Newer)
        for (const [key, word] of [["short", "short"], ["short", "too long"], ["too long", "short"]] as const) {
          yield* writer.update((state, by) => older.map.update(state, key, (words) => older.set.add(words, by, word)))
        }
        yield* sim.advance("2 seconds")
        const removals: ReadonlyArray<ReplicatedCrdt.Mutator<typeof map>> = [
          (state) => map.remove(state, "too long"),
          (state) => map.update(state, "short", (words) => set.remove(words, "too long"))
        ]
        for (const removal of removals) {
          assert.strictEqual(yield* reasonTagOf(newer.update(removal)), "UnreadableState")
          yield* newer.update(removal, { overwriteUnreadable: true })
        }
        assert.deepStrictEqual(yield* newer.value, [["short", ["short"]]])
      }))
  })

  it("an update writes nothing if the mutator changes nothing, and fails if the mutator throws", () => {
    Simulation.runSync({ nodes: 1, layer: all }, (sim) =>
      Effect.gen(function*() {
        const none = yield* visits(
          sim,
          "n0",
          (visits) => visits.update((state, writer) => increment(state, writer, 0))
        )
        assert.isTrue(Option.isNone(none))
        const error = yield* visits(
          sim,
          "n0",
          (visits) => Effect.flip(visits.update((state, writer) => increment(state, writer, -1)))
        )
        assert.strictEqual(error.reason._tag, "UpdateFailed")
        assert.match(error.message, /^an update of test\/Visits failed: /)
        assert.strictEqual(yield* valueOf(sim, "n0"), 0)
      }))
  })

  it("keeps values that another version of the application has written, and reports them as unreadable if it cannot decode them", () => {
    const [Old, New] = [
      Schema.Struct({ name: Schema.String }),
      Schema.Struct({ name: Schema.String, dark: Schema.Boolean })
    ]
    const [OldTheme, NewTheme] = [LWWRegister(Old), LWWRegister(New)]
    const [OldThemes, NewThemes] = [ORSet(Old), ORSet(New)]
    class Theme1 extends ReplicatedCrdt.Service<Theme1>()("test/Theme", { crdt: OldTheme }) {}
    class Theme2 extends ReplicatedCrdt.Service<Theme2>()("test/Theme", { crdt: NewTheme }) {}
    class Themes1 extends ReplicatedCrdt.Service<Themes1>()("test/Themes", { crdt: OldThemes }) {}
    class Themes2 extends ReplicatedCrdt.Service<Themes2>()("test/Themes", { crdt: NewThemes }) {}
    Simulation.runSync({ nodes: 2, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const scope = yield* Effect.scope
        const older = yield* sim.on("n0", Layer.buildWithScope(Layer.merge(Theme1.layer, Themes1.layer), scope))
        const newer = yield* sim.on("n1", Layer.buildWithScope(Layer.merge(Theme2.layer, Themes2.layer), scope))
        const [theme1, theme2] = [Context.get(older, Theme1), Context.get(newer, Theme2)]
        const [themes1, themes2] = [Context.get(older, Themes1), Context.get(newer, Themes2)]
        yield* theme1.update((state, writer) => OldTheme.set(state, writer, { name: "plain" }))
        yield* themes1.update((state, writer) => OldThemes.add(state, writer, { name: "plain" }))
        yield* sim.advance("2 seconds")

        const { reason } = yield* Effect.flip(theme2.value)
        assert.deepInclude(reason, { _tag: "UnreadableState", collection: "test/Theme", count: 1 })
        assert.match(reason.message, /Missing key at \["dark"\]/)
        assert.strictEqual(yield* reasonTagOf(Stream.runDrain(theme2.changes)), "UnreadableState")
        const fill: ReplicatedCrdt.Mutator<typeof NewTheme> = (state, writer) =>
          NewTheme.set(state, writer, { name: "default", dark: false })
        assert.strictEqual(yield* reasonTagOf(theme2.update(fill)), "UnreadableState")
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(yield* theme1.value, Option.some({ name: "plain" }))

        // adding an element is possible, because it does not replace the unreadable state
        yield* themes2.update((state, writer) => NewThemes.add(state, writer, { name: "night", dark: true }))
        const clear = (state: typeof NewThemes.empty) => NewThemes.clear(state)
        assert.strictEqual(yield* reasonTagOf(themes2.update(clear)), "UnreadableState")
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(OldThemes.value(yield* themes1.state), [{ name: "plain" }])
        assert.deepStrictEqual(NewThemes.value(yield* themes2.state), [{ name: "night", dark: true }])

        yield* theme2.update(fill, { overwriteUnreadable: true })
        yield* themes2.update(clear, { overwriteUnreadable: true })
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(yield* theme1.value, Option.some({ name: "default" }))
        assert.deepStrictEqual(yield* themes1.value, [])
      }))
  })

  it("an update fails if the sum would be above 2^53 - 1, even if several nodes have contributed to it", () => {
    const most = Number.MAX_SAFE_INTEGER
    Simulation.runSync({ nodes: 2, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        yield* visits(sim, "n0", count(most - 10))
        yield* sim.advance("1 second")
        for (const name of ["n0", "n1"]) {
          const { reason } = yield* visits(sim, name, (visits) => Effect.flip(count(11)(visits)))
          assert.strictEqual(reason._tag, "CounterOverflow")
          assert.strictEqual(yield* valueOf(sim, name), most - 10)
        }
        // the two nodes write before they see each other's write
        const partition = yield* sim.partition(["n1"])
        for (const name of ["n0", "n1"]) yield* visits(sim, name, count(10))
        yield* partition.heal
        yield* sim.advance("1 minute")
        const { reason } = yield* visits(sim, "n0", (visits) => Effect.flip(visits.value))
        assert.strictEqual(reason._tag, "CounterOverflow")
      }))
  })

  it("keeps the counts of a process, even if another process has used its name during a partition", () => {
    Simulation.runSync({ nodes: 4, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const lives = Array.from({ length: 20 }, (_, i) => ({ node: "n2", incarnation: i + 1 }))
        for (const life of lives) {
          yield* visits(
            sim,
            "n0",
            (visits) => visits.update((state, own) => increment(state, Object.assign(own, life)))
          )
        }
        yield* visits(sim, "n2", count(5))
        yield* sim.advance("2 seconds")
        const partition = yield* sim.partition(["n2"])
        yield* visits(sim, "n2", count(100))
        yield* sim.advance("30 seconds")
        yield* sim.stop("n3")
        yield* sim.start("n3", { address: "new", id: "n2" })
        yield* sim.advance("20 seconds")
        const { notice } = yield* visits(sim, "n0", (visits) => visits.state)
        assert.isDefined(notice)
        yield* sim.stop("n3")
        yield* partition.heal
        yield* sim.advance("20 seconds")
        for (const name of ["n0", "n1", "n2"]) assert.strictEqual(yield* valueOf(sim, name), 125)
      }))
  })

  it("opening fails if the stored state belongs to another kind of CRDT", () => {
    class Grown extends ReplicatedCrdt.Service<Grown>()("test/Kind", { crdt: GCounter }) {}
    class Net extends ReplicatedCrdt.Service<Net>()("test/Kind", { crdt: PNCounter }) {}
    const stored = Layer.provide(ReplicaStore.layerKeyValueStore())
    Simulation.runSync({ nodes: 1, layer: durable }, (sim) =>
      Effect.gen(function*() {
        const grown = <A, E>(effect: Effect.Effect<A, E, Grown>) =>
          sim.on("n0", Effect.provide(effect, stored(Grown.layer), { local: true }))
        yield* grown(Grown.use((grown) => grown.update(GCounter.increment)))
        const error = yield* sim.on("n0", Effect.flip(Effect.scoped(Layer.build(stored(Net.layer)))))
        assert.match(error.message, /another kind/)
        assert.strictEqual(yield* grown(Grown.use((grown) => grown.value)), 1)
      }))
  })

  it("`awaitStable` waits until all live members have the write", () => {
    Simulation.runSync({ nodes: 5, layer: all }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        const version = yield* visits(sim, "n2", (visits) => visits.update(increment))
        yield* visits(sim, "n2", (visits) => visits.awaitStable(Option.getOrThrow(version), { timeout: "10 seconds" }))
        for (const name of sim.running()) assert.strictEqual(yield* valueOf(sim, name), 1)
      }))
  })
})
