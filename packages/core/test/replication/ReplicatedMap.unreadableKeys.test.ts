/** Tests of a map whose new release rejects a key that an older release has written. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import { packRecord } from "../../src/replication/internal/collection/encoding.ts"
import * as ReplicaStore from "../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { dot } from "../formats/records.ts"
import { reasonTagOf } from "../support/failures.ts"
import { logTo } from "../support/logs.ts"

type KeySchema = Schema.Codec<unknown, unknown>

interface Change {
  readonly title: string
  readonly before: KeySchema
  readonly after: KeySchema
  /** A key that only the schema `before` accepts. */
  readonly key: unknown
  /** How the warning shows that key. */
  readonly text: string
}

const Short = Schema.String.check(Schema.isMaxLength(5))

const Region = Schema.Union([Schema.Literal("eu"), Schema.Literal("us").transform("america")])

const placeIn = (regions: ReadonlyArray<string>) =>
  Schema.Union([
    Schema.TaggedStruct("Shop", { region: Schema.NullOr(Schema.Literals(regions)) }),
    Schema.TaggedStruct("Office", { floor: Schema.Int })
  ])

const changes: ReadonlyArray<Change> = [
  { title: "fails a new check", before: Schema.String, after: Short, key: "too long", text: `"too long"` },
  { title: "has another type", before: Schema.String, after: Schema.Boolean, key: "home", text: `"home"` },
  { title: "must now be an integer", before: Schema.Finite, after: Schema.Int, key: 1.5, text: "1.5" },
  {
    title: "has a field that fails a new check",
    before: Schema.Struct({ id: Schema.Int }),
    after: Schema.Struct({ id: Schema.Int.check(Schema.isGreaterThan(0)) }),
    key: { id: -1 },
    text: `{"id":-1}`
  },
  {
    title: "fails a new check after a transformation",
    before: Schema.FiniteFromString,
    after: Schema.FiniteFromString.check(Schema.isGreaterThan(0)),
    key: -1,
    text: "-1"
  },
  {
    title: "fails a new check, and has an array of literals",
    before: Schema.Tuple([Schema.String, Schema.Array(Schema.Literals([80, 443]))]),
    after: Schema.Tuple([Short, Schema.Array(Schema.Literals([80, 443]))]),
    key: ["too long", [80, 443]],
    text: `["too long",[80,443]]`
  },
  {
    title: "fails a new check, and has a union with a renamed literal",
    before: Schema.Tuple([Schema.String, Region]),
    after: Schema.Tuple([Short, Region]),
    key: ["too long", "america"],
    text: `["too long","america"]`
  },
  {
    title: "is a literal that was removed",
    before: Schema.Literals(["eu", "us", "asia"]),
    after: Schema.Literals(["eu", "us"]),
    key: "asia",
    text: `"asia"`
  },
  {
    title: "is a member of an enum that was removed",
    before: Schema.Enum({ Europe: "eu", Asia: "asia" }),
    after: Schema.Enum({ Europe: "eu" }),
    key: "asia",
    text: `"asia"`
  },
  {
    title: "has a removed literal inside a union",
    before: placeIn(["eu", "us", "asia"]),
    after: placeIn(["eu", "us"]),
    key: { _tag: "Shop", region: "asia" },
    text: `{"_tag":"Shop","region":"asia"}`
  },
  {
    title: "has parts that must now be literals",
    before: Schema.Tuple([Schema.String, Schema.Struct({ port: Schema.Finite })]),
    after: Schema.Tuple([
      Schema.TemplateLiteral(["/", Schema.String]),
      Schema.Struct({ port: Schema.Literal(443) })
    ]),
    key: ["home", { port: 80 }],
    text: `["home",{"port":80}]`
  }
]

interface Deploy {
  readonly sim: Simulation.Simulation
  readonly older: ReplicatedMap.ReplicatedMap<unknown, number>
  readonly newer: ReplicatedMap.ReplicatedMap<unknown, number>
  /** The warnings of both nodes. */
  readonly log: ReadonlyArray<string>
}

/** Runs the older release on n0, and the newer one on n1. The older release writes the key, and the newer one reads. */
const deploy = (
  { after, before, key }: Pick<Change, "before" | "after" | "key">,
  test: (deploy: Deploy) => Effect.Effect<void, Error, Scope.Scope>
) => {
  const log: Array<string> = []
  const logger = logTo(log)
  Simulation.runSync({ nodes: 2, parts: logger, minimumLogLevel: "Warn" }, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      const open = (name: string, key: KeySchema) => {
        class Routes extends ReplicatedMap.Service<Routes>()("test/Routes", { key, value: Schema.Int }) {}
        return Effect.map(sim.on(name, Layer.buildWithScope(Routes.layer, scope)), Context.get(Routes))
      }
      const older = yield* open("n0", before)
      const newer = yield* open("n1", after)
      yield* older.set(key, 1)
      yield* sim.advance("2 seconds")
      assert.deepStrictEqual((yield* newer.entries).map(ReplicatedMap.isReadable), [false])
      yield* sim.advance("1 second")
      yield* test({ sim, older, newer, log })
    }))
}

describe("an entry whose key", () => {
  for (const change of changes) {
    it(`${change.title} is named in the warning, and can be deleted with \`overwriteUnreadable\``, () => {
      deploy(
        change,
        Effect.fnUntraced(function*({ log, newer, older, sim }) {
          assert.include(log.join("\n"), `cannot read the entry of ${change.text}: `)
          assert.strictEqual(yield* reasonTagOf(newer.delete(change.key)), "InvalidKey")
          yield* newer.delete(change.key, { overwriteUnreadable: true })
          yield* sim.advance("1 second")
          assert.deepStrictEqual([yield* older.entries, yield* newer.entries], [[], []])
        })
      )
    })
  }

  it("fails a new check is named by `entries`, so that an operator can find all such keys", () => {
    deploy(
      { before: Schema.String, after: Short, key: "too long" },
      Effect.fnUntraced(function*({ newer }) {
        const [entry] = yield* newer.entries
        assert.include((entry as ReplicatedMap.Unreadable<unknown>).problem, `the key "too long": `)
      })
    )
  })

  it("is not valid CBOR is shown as bytes", () => {
    class Routes extends ReplicatedMap.Service<Routes>()("test/Routes", { key: Schema.String, value: Schema.Int }) {}
    const entries = [[Uint8Array.of(0xff), packRecord({ ...dot, value: Uint8Array.of(1) })] as const]
    const routes: ReplicaStore.CollectionStore = {
      load: Effect.succeed({ entries, meta: undefined, losses: [], isConsistent: true }),
      commit: () => Effect.void
    }
    const store = Layer.succeed(ReplicaStore.ReplicaStore, {
      isDurable: true,
      open: (name) => name === Routes.key ? Effect.succeed(routes) : ReplicaStore.memory.open(name)
    })
    Simulation.runSync({ nodes: 1, layer: Layer.provide(Routes.layer, store) }, (sim) =>
      Effect.gen(function*() {
        const [entry] = yield* sim.on("n0", Routes.use((map) => map.entries))
        assert.include((entry as ReplicatedMap.Unreadable<unknown>).problem, "the bytes ff")
      }))
  })
})
