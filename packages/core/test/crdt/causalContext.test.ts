import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Context from "../../src/crdt/causalContext.ts"
import { between } from "../support/arbitraries.ts"
import { generator } from "../support/generator.ts"
import { scaled } from "../support/scale.ts"
import { context, dotsOf, universe } from "./internal/arbitraries.ts"

const many = { arbitrary: { runs: scaled(250, 1000) } }

const two = { a: context, b: context }

describe("contexts", () => {
  it.prop(
    "a context contains the dots from which it was created",
    { indexes: Arbitrary.array(Arbitrary.schema(between(0, universe.length - 1)), { maxLength: 20 }) },
    ({ indexes }) => {
      const dots = indexes.map((index) => universe[index]!)
      const made = Context.of(dots)
      assert.deepStrictEqual(dotsOf(made), universe.filter((dot) => dots.includes(dot)))
      assert.isTrue(Context.isEqual(made, Context.of(dots.toReversed())))
    },
    many
  )

  it.prop("the union contains the dots of both contexts, and is the same object if nothing is new", two, ({ a, b }) => {
    const merged = Context.union(a, b)
    assert.deepStrictEqual(
      dotsOf(merged),
      universe.filter((dot) => Context.contains(a, dot) || Context.contains(b, dot))
    )
    assert.isTrue(Context.isEqual(merged, Context.union(b, a)))
    assert.strictEqual(Context.union(merged, a), merged)
    assert.strictEqual(Context.union(merged, b), merged)
    assert.strictEqual(merged === a, Context.isEqual(merged, a))
  }, many)

  it.prop("a context contains the writes of a replica only if it has each of their dots", two, ({ a, b }) => {
    for (const writes of a.replicas) {
      const dots = dotsOf(a).filter((dot) => Context.isSameReplica(dot, writes))
      assert.strictEqual(Context.containsAll(b, writes), dots.every((dot) => Context.contains(b, dot)))
    }
  }, many)

  it.prop(
    "ranges of sequence numbers are sorted and never adjacent, and retired incarnations have none",
    two,
    ({ a, b }) => {
      const merged = Context.union(a, b)
      merged.replicas.forEach((writes, index) => {
        const bounds = writes.runs
        if (index > 0) assert.isBelow(Context.compareReplicas(merged.replicas[index - 1]!, writes), 0)
        assert.isFalse(Context.isRetired(merged, writes.incarnation))
        assert.isAbove(bounds.length, 0)
        bounds.forEach((bound, i) => {
          if (i % 2 === 1) assert.isAtLeast(bound, bounds[i - 1]!)
          else if (i > 0) assert.isAbove(bound, bounds[i - 1]! + 1)
        })
      })
    },
    many
  )

  it.prop("a context returns the sequence number of the last write of a replica", { a: context }, ({ a }) => {
    for (const replica of universe) {
      const own = dotsOf(a).filter((dot) => Context.isSameReplica(dot, replica))
      const isBelow = Context.isRetired(a, replica.incarnation)
      assert.strictEqual(
        Context.lastCounter(a, replica),
        isBelow ? undefined : Math.max(0, ...own.map(({ counter }) => counter))
      )
    }
  }, many)

  it("consecutive sequence numbers merge into one range, whatever order they were added in", () => {
    const random = generator("runs")
    const numbers = Array.from({ length: 500 }, (_, i) => i + 1).sort(() => random.nextDoubleUnsafe() - 0.5)
    let one = Context.empty
    for (const counter of numbers) one = Context.union(one, Context.of([{ node: "a", incarnation: 1, counter }]))
    assert.deepStrictEqual(one.replicas, [{ node: "a", incarnation: 1, runs: [1, 500] }])
  })

  it("writes can have sequence numbers up to 2^53 - 1", () => {
    const last = { node: "a", incarnation: 1, counter: Context.maxCounter }
    const before = { ...last, counter: Context.maxCounter - 1 }
    const made = Context.union(Context.of([last]), Context.of([before]))
    assert.deepStrictEqual(made.replicas[0]!.runs, [Context.maxCounter - 1, Context.maxCounter])
    assert.isTrue(Context.contains(made, last))
    assert.isFalse(Context.contains(made, { ...last, counter: Context.maxCounter - 2 }))
  })
})

describe("compareDots", () => {
  it("sorts dots by node, then by incarnation, and then by sequence number", () => {
    assert.deepStrictEqual([...universe].reverse().sort(Context.compareDots), universe)
  })
})
