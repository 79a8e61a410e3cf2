/** Tests of the laws that every kind of CRDT must satisfy, with random histories. */
import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Schema from "effect/Schema"
import type * as Crdt from "../../src/crdt/Crdt.ts"
import { between } from "../support/arbitraries.ts"
import { scaled } from "../support/scale.ts"
import { choices, History, live, shuffle, steps } from "./histories.ts"
import { type Kind, kinds } from "./kinds.ts"
import { clear } from "./throwing.ts"

const runs = { arbitrary: { runs: scaled(40, 2000), size: 40 } }

const bytesOf = (crdt: Crdt.Any) => Schema.encodeSync(crdt.schema)
const stateOf = (crdt: Crdt.Any) => Schema.decodeSync(crdt.schema)

/** Checks that two states are equal in value and encoding. */
const sameIn = (crdt: Crdt.Any) => {
  const encode = bytesOf(crdt)
  return (a: any, b: any) => {
    assert.deepStrictEqual(crdt.value(a), crdt.value(b))
    assert.isTrue(crdt.isEqual(a, b))
    assert.deepStrictEqual(encode(a), encode(b))
  }
}

/** A random number that selects the replica that retires old incarnations. */
const retirement = Arbitrary.schema(between(0, 2))

const laws = (kind: Kind) => {
  const { crdt } = kind
  const { merge } = crdt
  const same = sameIn(crdt)
  const three = { steps: steps(), by: choices(3) }
  const pick = (history: History, by: ReadonlyArray<number>) => by.map((n) => history.all[n % history.all.length])

  it.prop("merge is commutative", three, ({ by, steps }) => {
    const [a, b] = pick(new History(kind, steps), by)
    same(merge(a, b), merge(b, a))
  }, runs)

  it.prop("merge is associative", three, ({ by, steps }) => {
    const [a, b, c] = pick(new History(kind, steps), by)
    same(merge(merge(a, b), c), merge(a, merge(b, c)))
  }, runs)

  it.prop("merge is idempotent, and returns the same object if nothing is new", three, ({ by, steps }) => {
    const [a, b] = pick(new History(kind, steps), by)
    assert.strictEqual(merge(a, a), a)
    assert.strictEqual(merge(a, crdt.empty), a)
    same(merge(crdt.empty, a), a)
    const both = merge(a, b)
    assert.strictEqual(merge(both, a), both)
    assert.strictEqual(merge(both, b), both)
    // if something is new, the result is a new object
    assert.strictEqual(both === a, crdt.isEqual(both, a))
  }, runs)

  it.prop(
    "merging deltas in any order, even with duplicates, gives the same result as merging full states",
    { steps: steps(), by: choices(40) },
    ({ by, steps }) => {
      const history = new History(kind, steps)
      const deltas = history.deltas.map(({ delta }) => delta)
      const once = shuffle(deltas, by)
      const twice = shuffle([...deltas, ...deltas], by)
      same(once.reduce(merge, crdt.empty), history.everything)
      same(twice.reduce(merge, crdt.empty), history.everything)
      // merging the deltas in groups first gives the same result
      const half = Math.floor(once.length / 2)
      same(
        merge(once.slice(half).reduce(merge, crdt.empty), once.slice(0, half).reduce(merge, crdt.empty)),
        history.everything
      )
    },
    runs
  )

  it.prop(
    "the value of a replica matches the model, given the writes that the replica has seen",
    { steps: steps() },
    ({ steps }) => {
      const history = new History(kind)
      for (const step of steps) {
        history.step(step)
        const node = history.nodes[step.node]!
        assert.deepStrictEqual(crdt.value(node.state), kind.read(live(node.heard)))
      }
      const heard = new Set(history.deltas.flatMap(({ operations }) => [...operations]))
      assert.deepStrictEqual(crdt.value(history.everything), kind.read(live(heard)))
    },
    { arbitrary: { runs: scaled(150, 5000), size: 40 } }
  )

  it.prop("a write that changes nothing returns the empty state", { steps: steps() }, ({ steps }) => {
    const history = new History(kind)
    for (const step of steps) {
      const before = history.nodes[step.node]!.state
      history.step(step)
      if (step.action !== "write") continue
      const { delta, operations } = history.deltas.at(-1)!
      assert.strictEqual(delta === crdt.empty, operations.size === 0)
      assert.strictEqual(merge(before, delta) === before, operations.size === 0)
    }
  }, runs)

  it.prop("a state does not change when it is encoded and decoded", three, ({ by, steps }) => {
    const [a, b] = pick(new History(kind, steps), by)
    for (const state of [a, b, merge(a, b)]) {
      const bytes = bytesOf(crdt)(state)
      const decoded = stateOf(crdt)(bytes)
      same(decoded, state)
      // the decoded state can be changed further
      same(merge(decoded, b), merge(state, b))
      same(merge(b, decoded), merge(b, state))
    }
  }, runs)

  it.prop("two states are equal if and only if their encodings are equal", three, ({ by, steps }) => {
    const history = new History(kind, steps)
    const encode = bytesOf(crdt)
    for (const a of pick(history, by)) {
      for (const b of history.all) {
        assert.strictEqual(crdt.isEqual(a, b), `${encode(a)}` === `${encode(b)}`)
      }
    }
  }, { arbitrary: { runs: scaled(30, 1000), size: 40 } })

  it.prop("clear removes all data that the state has seen, and no other data", three, ({ by, steps }) => {
    const [a, b] = pick(new History(kind, steps), by)
    const delta = clear(crdt, a)
    assert.deepStrictEqual(crdt.value(merge(a, delta)), crdt.value(crdt.empty))
    assert.strictEqual(clear(crdt, merge(a, delta)), crdt.empty)
    // a write that the cleared state had not seen survives
    const after = kind.mutate(merge(a, delta), { node: "z", incarnation: 1 }, { what: 0, where: 1 })
    assert.deepStrictEqual(
      crdt.value(merge(merge(a, delta), after)),
      crdt.value(kind.mutate(crdt.empty, { node: "z", incarnation: 1 }, { what: 0, where: 1 }))
    )
    // clearing an empty state changes nothing in other states
    if (delta === crdt.empty) assert.strictEqual(merge(b, delta), b)
  }, runs)

  it.prop("lastWrite returns the sequence number of the last known write", { steps: steps() }, ({ steps }) => {
    const history = new History(kind)
    for (const step of steps) {
      const node = history.nodes[step.node]!
      const before = crdt.lastWrite(node.state, node.replica)!
      history.step(step)
      const { delta } = history.deltas.at(-1) ?? { delta: crdt.empty }
      const given = crdt.lastWrite(delta, node.replica)!
      if (step.action === "write" && given > 0) {
        assert.strictEqual(crdt.lastWrite(node.state, node.replica), Math.max(before, given))
      }
    }
    assert.strictEqual(crdt.lastWrite(history.everything, { node: "z", incarnation: 1 }), 0)
  }, runs)

  it.prop(
    "`retire` combines old incarnations without changing the value, whichever replica calls it",
    {
      before: steps({ maxLength: 25 }),
      after: steps({ maxLength: 25 }),
      retiring: Arbitrary.array(retirement, { minLength: 1, maxLength: 8 })
    },
    ({ after, before, retiring }) => {
      const retired = new History(kind, before)
      const kept = new History(kind, before)
      for (const history of [retired, kept]) {
        history.nodes.forEach((node) => {
          // bring all writes to all replicas, and then restart all nodes
          const heard = new Set(history.deltas.flatMap(({ operations }) => [...operations]))
          history.put(node, history.everything, heard)
          node.incarnation += 10
        })
      }
      // from now on, no replica loses its state or restarts
      const rest = after.filter(({ action }) => action !== "forget" && action !== "restart")
      rest.forEach((step, i) => {
        const at = retiring[i % retiring.length]!
        const node = retired.nodes[at]!
        const delta = crdt.retire(node.state, 10)
        retired.deltas.push({ delta, operations: new Set() })
        retired.put(node, delta, [])
        kept.deltas.push({ delta: crdt.empty, operations: new Set() })
        retired.step(step)
        kept.step(step)
      })
      retired.states.push(crdt.merge(retired.everything, crdt.retire(retired.everything, 10)))
      assert.deepStrictEqual(crdt.value(retired.everything), crdt.value(kept.everything))
      for (const { node } of retired.nodes) {
        for (let incarnation = 1; incarnation < 10; incarnation++) {
          const last = crdt.lastWrite(retired.everything, { node, incarnation })
          assert.isTrue(last === undefined || crdt.lastWrite(kept.everything, { node, incarnation }) === 0)
        }
      }
      same(stateOf(crdt)(bytesOf(crdt)(retired.everything)), retired.everything)
    },
    runs
  )
}

for (const kind of kinds) describe(kind.name, () => laws(kind))
