import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as Gossip from "../../src/Gossip.ts"
import type { GossipError } from "../../src/internal/errors/gossipError.ts"
import * as GossipMetrics from "../../src/internal/reporting/metrics.ts"
import * as Presence from "../../src/presence/Presence.ts"
import type { ReplicationError } from "../../src/replication/errors.ts"
import { breakProtocol } from "../replication/breaking.ts"
import { reasonOf } from "../support/failures.ts"

class Documents extends Presence.Service<Documents>()("test/Documents", {
  key: Schema.String,
  value: Schema.Struct({ line: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 1000 })) }),
  maxKeySize: 20,
  maxValueSize: 100,
  maxEntries: 10
}) {}

type Sim = Simulation.Simulation<Documents>

const documents = <A, E>(
  sim: Sim,
  name: string,
  use: (documents: Documents["Service"]) => Effect.Effect<A, E, Scope.Scope>
) => sim.on(name, Documents.use(use))

const run = <E>(nodes: number, program: (sim: Sim) => Effect.Effect<void, E, Scope.Scope>) =>
  Simulation.runSync(
    { nodes, seed: 1, layer: Documents.layer },
    (sim: Sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "10 seconds" }), program(sim))
  )

const at = (line: number) => ({ line })

describe("Presence.track", () => {
  /** Tracks the key `a`. Returns the scope. */
  const openTab = Effect.fnUntraced(function*(line: number) {
    const scope = yield* Scope.make()
    yield* Scope.provide((yield* Documents).track("a", at(line)), scope)
    return scope
  })
  const lines = Effect.map(Documents.use(({ entries }) => entries), (all) => all.map(({ value }) => value.line))
  const linesAfter = (tab: Scope.Closeable) => Effect.andThen(Scope.close(tab, Exit.void), lines)
  const alone =
    (program: () => Generator<Effect.Effect<unknown, ReplicationError | GossipError, Documents>, void>) => () =>
      run(1, (sim) => sim.on("n0", Effect.gen(program)))

  it(
    "replaces the value of a scope that tracks a key again, and makes that scope the newest",
    alone(function*() {
      const [first, second] = [yield* openTab(1), yield* openTab(2)]
      for (const line of [3, 4]) yield* Scope.provide((yield* Documents).track("a", at(line)), first)
      assert.deepStrictEqual(yield* lines, [4])
      assert.deepStrictEqual(yield* linesAfter(first), [2])
      assert.deepStrictEqual(yield* linesAfter(second), [])
    })
  )

  it(
    "ends an entry that a scope tracks again after a delete, or after it has closed",
    alone(function*() {
      const documents = yield* Documents
      const tab = yield* openTab(1)
      yield* documents.delete("a")
      yield* Scope.provide(documents.track("a", at(2)), tab)
      assert.deepStrictEqual(yield* lines, [2])
      assert.deepStrictEqual(yield* linesAfter(tab), [])
      yield* Scope.provide(documents.track("a", at(3)), tab)
      assert.deepStrictEqual(yield* lines, [])
    })
  )

  it("does not publish the old values of a closing scope again, in any group", () => {
    class Online extends Presence.Service<Online>()("test/Online", {
      key: Schema.String,
      value: Schema.Int,
      group: (_, value) => value % 2
    }) {}
    Simulation.runSync({ nodes: 1, layer: Online.layer }, (sim) =>
      Effect.gen(function*() {
        const online = yield* sim.on("n0", Online)
        const seen: Array<string> = []
        const record = (source: string) => (change: Presence.Change<string, number>) =>
          Effect.sync(() => seen.push(`${source} ${change._tag}`))
        yield* online.listen(record("all"))
        for (const room of [0, 1]) yield* Gossip.listen(online.group(room).changes, record(`room ${room}`))
        const connection = yield* Scope.make()
        for (let value = 0; value < 2000; value++) yield* Scope.provide(online.track("ada", value), connection)
        yield* sim.advance("1 second")
        seen.length = 0
        yield* Scope.close(connection, Exit.void)
        yield* sim.advance("1 second")
        assert.sameMembers(seen, ["all Left", "room 1 Left"])
      }))
  })

  it(
    "keeps an entry until its last scope closes, with the value of the newest open scope",
    alone(function*() {
      const [first, second, third] = [yield* openTab(1), yield* openTab(2), yield* openTab(3)]
      assert.deepStrictEqual(yield* linesAfter(second), [3])
      assert.deepStrictEqual(yield* linesAfter(third), [1])
      assert.deepStrictEqual(yield* linesAfter(first), [])
    })
  )

  it(
    "keeps the value of a later update when one scope closes",
    alone(function*() {
      const [first, second] = [yield* openTab(1), yield* openTab(2)]
      assert.isTrue(yield* (yield* Documents).update("a", at(7)))
      assert.deepStrictEqual(yield* linesAfter(second), [7])
      assert.deepStrictEqual(yield* linesAfter(first), [])
    })
  )

  it(
    "lets no update create an entry after the last scope has closed",
    alone(function*() {
      yield* linesAfter(yield* openTab(1))
      assert.isFalse(yield* (yield* Documents).update("a", at(7)))
      assert.deepStrictEqual(yield* lines, [])
    })
  )

  it(
    "makes set and setAll refuse the key, until the last scope has closed",
    alone(function*() {
      const documents = yield* Documents
      const tab = yield* openTab(1)
      for (const write of [documents.set("a", at(7)), documents.setAll([["b", at(8)], ["a", at(7)]])]) {
        assert.match(String(yield* Effect.exit(write)), /that this node tracks. Use update/)
      }
      assert.deepStrictEqual(yield* lines, [1])
      yield* linesAfter(tab)
      yield* documents.set("a", at(7))
      assert.deepStrictEqual(yield* lines, [7])
    })
  )

  it(
    "counts neither a failed call nor a scope from before a delete",
    alone(function*() {
      const first = yield* openTab(1)
      yield* (yield* Documents).delete("a")
      const second = yield* openTab(2)
      assert.isTrue(yield* Effect.isFailure(openTab(-1)))
      assert.deepStrictEqual(yield* linesAfter(first), [2])
      assert.deepStrictEqual(yield* linesAfter(second), [])
    })
  )
})

describe("Presence", () => {
  it("a node reads its own entries immediately, and other nodes soon after", () => {
    run(2, (sim) =>
      Effect.gen(function*() {
        const entry = { owner: "n0", key: "a.md", value: at(1) }
        yield* documents(sim, "n0", (documents) =>
          Effect.gen(function*() {
            yield* documents.set("a.md", at(1))
            assert.deepStrictEqual(yield* documents.entries, [entry])
            yield* documents.set("a.md", at(2))
            yield* documents.set("a.md", at(1))
          }))
        yield* sim.advance("200 millis")
        assert.deepStrictEqual(yield* documents(sim, "n1", (documents) => documents.get("a.md")), [entry])
      }))
  })

  it("lists a key once for each owner, and looks up entries by member name", () => {
    run(3, (sim) =>
      Effect.gen(function*() {
        yield* documents(sim, "n0", (documents) => documents.setAll([["a.md", at(0)], ["b.md", at(5)]]))
        yield* documents(sim, "n1", (documents) => documents.set("a.md", at(1)))
        yield* sim.advance("200 millis")
        const get = (key: string) => documents(sim, "n2", (documents) => documents.get(key))
        assert.sameDeepMembers(
          [...yield* get("a.md")],
          [{ owner: "n0", key: "a.md", value: at(0) }, { owner: "n1", key: "a.md", value: at(1) }]
        )
        assert.deepStrictEqual(yield* get("c.md"), [])
        const of = (member: string) => documents(sim, "n2", (documents) => documents.of(member))
        assert.sameMembers((yield* of("n0")).map(({ key }) => key), ["a.md", "b.md"])
        assert.deepStrictEqual(yield* of("n2"), [])
      }))
  })

  it("a node deletes only its own entries", () => {
    run(2, (sim) =>
      Effect.gen(function*() {
        for (const name of ["n0", "n1"]) {
          yield* documents(sim, name, (documents) => documents.setAll([["a.md", at(0)], ["b.md", at(0)]]))
        }
        yield* sim.advance("200 millis")
        yield* documents(sim, "n0", (documents) => documents.deleteAll(["a.md", "unknown"]))
        yield* documents(sim, "n0", (documents) => documents.delete("b.md"))
        yield* sim.advance("200 millis")
        const entries = yield* documents(sim, "n0", (documents) => documents.entries)
        assert.sameMembers(entries.map(({ key, owner }) => `${owner}/${key}`), ["n1/a.md", "n1/b.md"])
      }))
  })

  it("the stream of changes starts with the current entries, and a slow subscriber gets the last state of each entry", () => {
    run(1, (sim) =>
      documents(sim, "n0", (documents) =>
        Effect.gen(function*() {
          yield* documents.setAll([["a", at(1)], ["b", at(1)]])
          const pull = yield* Stream.toPull(documents.changes)
          const next = Effect.map(
            pull,
            (changes) =>
              changes.map((change) => `${change._tag} ${change.key} ${change._tag === "Left" ? "" : change.value.line}`)
          )
          assert.deepStrictEqual(yield* next, ["Joined a 1", "Joined b 1"])
          for (let line = 2; line <= 9; line++) yield* documents.set("a", at(line))
          yield* documents.delete("b")
          yield* documents.set("brief", at(1))
          yield* documents.delete("brief")
          yield* documents.set("c", at(1))
          assert.deepStrictEqual(yield* next, ["Updated a 9", "Left b ", "Joined c 1"])
        })))
  })

  it("refuses entries that the schema rejects or that are too large, and keeps the old ones", () => {
    run(1, (sim) =>
      documents(sim, "n0", (documents) =>
        Effect.gen(function*() {
          yield* documents.set("a", at(1))
          assert.strictEqual((yield* reasonOf(documents.set("a", at(1001))))._tag, "InvalidValue")
          assert.strictEqual((yield* reasonOf(documents.set(1 as never, at(1))))._tag, "InvalidKey")
          assert.deepInclude(yield* reasonOf(documents.set("x".repeat(30), at(1))), {
            _tag: "EntryTooLarge",
            what: "key",
            limit: 20
          })
          const many = Array.from({ length: 11 }, (_, i) => [`${i}`, at(i)] as const)
          assert.strictEqual((yield* reasonOf(documents.setAll(many)))._tag, "ReplicaFull")
          assert.deepStrictEqual(yield* documents.entries, [{ owner: "n0", key: "a", value: at(1) }])
          // a failed write leaves no trace, so the same entries can be written later
          yield* documents.setAll(many.slice(0, 9))
          assert.lengthOf(yield* documents.entries, 10)
        })))
  })

  it("a node's entries are removed when its presence layer closes, even if the node keeps running", () => {
    class Other extends Presence.Service<Other>()("test/Other", { key: Schema.String, value: Schema.Int }) {}
    Simulation.runSync({ nodes: 2, seed: 1 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        let count = 0
        yield* Effect.forkScoped(sim.on(
          "n1",
          Effect.provide(
            Other.use((other) =>
              Stream.runForEach(other.changes, ({ _tag }) => Effect.sync(() => count += _tag === "Left" ? -1 : 1))
            ),
            Other.layer
          )
        ))
        yield* Effect.forkScoped(sim.on(
          "n0",
          Effect.provide(
            Other.use((other) => Effect.andThen(other.set("a", 1), Effect.sleep("5 seconds"))),
            Other.layer
          )
        ))
        yield* sim.advance("4 seconds")
        assert.strictEqual(count, 1)
        yield* sim.advance("2 seconds")
        assert.strictEqual(count, 0)
        assert.sameMembers((yield* sim.knownMembers("n1")).map(({ status }) => status), ["Alive", "Alive"])
      }))
  })

  it("entries that the schema of this node rejects are left out and counted", () => {
    class Text extends Presence.Service<Text>()("test/Mixed", { key: Schema.String, value: Schema.String }) {}
    class Numbers extends Presence.Service<Numbers>()("test/Mixed", { key: Schema.String, value: Schema.Int }) {}
    Simulation.runSync({ nodes: 2, seed: 1 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* Effect.forkScoped(sim.on(
          "n0",
          Effect.provide(
            Text.use((text) => Effect.andThen(text.set("a", "hello"), Effect.never)),
            Text.layer
          )
        ))
        let seen: ReadonlyArray<unknown> | undefined
        let problem: string | undefined
        yield* Effect.forkScoped(sim.on(
          "n1",
          Effect.provide(
            Numbers.use((numbers) =>
              Effect.gen(function*() {
                yield* numbers.set("b", 1)
                yield* Effect.sleep("3 seconds")
                seen = yield* numbers.entries
                yield* numbers.entries
                problem = (yield* reasonOf(numbers.get("a")))._tag
              })
            ),
            Numbers.layer
          )
        ))
        yield* sim.advance("4 seconds")
        assert.deepStrictEqual(seen, [{ owner: "n1", key: "b", value: 1 }])
        assert.strictEqual(problem, "UnreadableEntry")
        assert.strictEqual(sim.count("n1", GossipMetrics.drops, { reason: "InvalidEntry" }), 1)
      }))
  })

  it("presence entries survive a defect in the node, and new entries can still be written", () => {
    Simulation.runSync(
      { nodes: 3, allowDefects: true, seed: 1, layer: Documents.layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          for (const name of sim.running()) yield* sim.on(name, Documents.use((documents) => documents.set("a", at(1))))
          yield* sim.advance("1 second")
          // the second defect follows immediately, so that the node starts without its old state
          for (const _ of [1, 2]) {
            yield* Effect.forkScoped(sim.on("n0", breakProtocol("presence")))
            yield* sim.advance("3 seconds")
          }
          assert.strictEqual(sim.count("n0", GossipMetrics.protocolRestarts), 2)
          yield* Effect.forkScoped(sim.on("n0", Documents.use((documents) => documents.set("b", at(2)))))
          yield* sim.advance("5 seconds")
          for (const name of sim.running()) {
            const entries = yield* sim.on(name, Documents.use((documents) => documents.entries))
            assert.sameMembers(
              entries.map(({ key, owner }) => `${owner}/${key}`),
              ["n0/a", "n0/b", "n1/a", "n2/a"],
              name
            )
          }
        })
    )
  })

  it("a presence service cannot have the same name as another one", () => {
    class Flags extends Presence.Service<Flags>()("test/Documents", { key: Schema.String, value: Schema.Int }) {}
    run(1, (sim) =>
      Effect.gen(function*() {
        const error = yield* sim.on("n0", Effect.flip(Effect.scoped(Layer.build(Flags.layer))))
        assert.strictEqual(error.reason._tag, "CollectionTaken")
      }))
  })
})
