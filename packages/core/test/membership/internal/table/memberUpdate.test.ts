import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import type { Address } from "../../../../src/Address.ts"
import type { Status } from "../../../../src/membership/internal/table/member.ts"
import {
  fromUpdate,
  isGone,
  type MemberState,
  merge,
  outranks
} from "../../../../src/membership/internal/table/memberUpdate.ts"
import { between, closeUpdate, of } from "../../../support/arbitraries.ts"
import { scaled } from "../../../support/scale.ts"

const number = (minimum: number, maximum: number) => Arbitrary.schema(between(minimum, maximum))

const profile = Arbitrary.all({
  incarnation: number(0, 3),
  metadata: Arbitrary.map(Arbitrary.array(number(0, 1), { maxLength: 3 }), (bytes) => Uint8Array.from(bytes)),
  protocolVersion: number(1, 2),
  votes: of([true, false])
})

/**
 * Generates states of the same member. Each property has only a few possible values, so that many states are partly
 * equal.
 */
const state: Arbitrary.Arbitrary<MemberState> = Arbitrary.map(
  Arbitrary.all({
    incarnation: number(0, 3),
    status: of<Status>(["Alive", "Suspect", "Dead", "Left"]),
    profile: Arbitrary.flatMap(number(0, 3), (n) => n === 0 ? Arbitrary.Constant(undefined) : profile),
    isReportedNonVoter: of([true, false]),
    forgotten: of([true, false])
  }),
  ({ forgotten, ...state }) => ({
    id: "a",
    address: "10.0.0.1:1" as Address,
    ...state,
    forgotten: forgotten && state.status === "Left"
  })
)

const many = { arbitrary: { runs: scaled(1000, 3000) } }

describe("merge", () => {
  it.prop("merge is commutative", { a: state, b: state }, ({ a, b }) => {
    assert.deepStrictEqual(merge(a, b), merge(b, a))
  }, many)

  it.prop("merge is associative", { a: state, b: state, c: state }, ({ a, b, c }) => {
    assert.deepStrictEqual(merge(merge(a, b), c), merge(a, merge(b, c)))
  }, many)

  it.prop(
    "merge is idempotent, and returns its first argument if nothing is new",
    { a: state, b: state },
    ({ a, b }) => {
      assert.strictEqual(merge(a, a), a)
      const joined = merge(a, b)
      assert.strictEqual(merge(joined, b), joined)
      assert.strictEqual(merge(joined, a), joined)
    },
    many
  )

  it.prop(
    "the result of merge never has a lower incarnation or rank than either argument",
    { a: state, b: state },
    ({ a, b }) => {
      const joined = merge(a, b)
      assert.strictEqual(joined.incarnation, Math.max(a.incarnation, b.incarnation))
      assert.isFalse(outranks(a, joined))
      assert.isFalse(outranks(b, joined))
      assert.strictEqual(
        joined.profile?.incarnation ?? -1,
        Math.max(a.profile?.incarnation ?? -1, b.profile?.incarnation ?? -1)
      )
    },
    many
  )

  it.prop(
    "merge returns the same state for the same updates in any order, with repeats",
    { updates: Arbitrary.array(closeUpdate, { minLength: 1, maxLength: 8 }), turn: number(0, 7) },
    ({ updates, turn }) => {
      const states = updates.map((update): MemberState => ({
        ...fromUpdate(update),
        id: "a",
        address: "10.0.0.1:1" as Address
      }))
      const turned = [...states.slice(turn), ...states.slice(0, turn), ...states.slice(0, turn)].reverse()
      assert.deepStrictEqual(turned.reduce(merge), states.reduce(merge))
    },
    many
  )
})

describe("outranks", () => {
  const precedence = (incarnation: number, status: Status) => ({ incarnation, status, forgotten: false })

  it.prop(
    "orders updates by incarnation first, and then by status",
    { a: state, b: state, c: state },
    ({ a, b, c }) => {
      assert.isFalse(outranks(a, a))
      assert.isFalse(outranks(a, b) && outranks(b, a))
      if (outranks(a, b) && outranks(b, c)) assert.isTrue(outranks(a, c))
      const equal = a.incarnation === b.incarnation && a.status === b.status &&
        a.forgotten === b.forgotten
      assert.strictEqual(outranks(a, b) || outranks(b, a), !equal)
    },
    many
  )

  it("a later incarnation outranks every status of an earlier one; within an incarnation, the order is Alive, Suspect, Dead, Left", () => {
    const order: ReadonlyArray<Status> = ["Alive", "Suspect", "Dead", "Left"]
    order.forEach((status, i) => {
      for (const below of order.slice(0, i)) {
        assert.isTrue(outranks(precedence(1, status), precedence(1, below)))
      }
      assert.isTrue(outranks(precedence(2, "Alive"), precedence(1, status)))
    })
    const forgotten = { ...precedence(1, "Left"), forgotten: true }
    assert.isTrue(outranks(forgotten, precedence(1, "Left")))
    assert.isTrue(outranks(precedence(2, "Alive"), forgotten))
  })
})

describe("isGone", () => {
  it("isGone is true for Dead and Left", () => {
    assert.deepStrictEqual((["Alive", "Suspect", "Dead", "Left"] as const).filter(isGone), ["Dead", "Left"])
  })
})
