import type { Event } from "@effect-gossip/core/Status"
import { assert, it } from "@effect/vitest"
import { Changes } from "../../src/internal/changes.ts"
import { documentOf, overviewOf } from "../documents.ts"

const died = (at: number): Event => ({ at, kind: "Died", node: "c", message: "c died" })

/** Returns the tags of the changes of each step. A step has the events of each node. */
const watch = (...steps: ReadonlyArray<Record<string, ReadonlyArray<Event>>>) => {
  const changes = new Changes()
  return steps.map((step) => {
    const documents = Object.entries(step).map(([name, events]) => documentOf(name, undefined, { events }))
    return changes.next({ ...overviewOf(documents), problems: [] }, 0).map(({ kind }) => kind)
  })
}

it("shows an event once, although each node reports it", () => {
  assert.deepStrictEqual(watch({ a: [], b: [] }, { a: [died(1)], b: [] }, { a: [died(1)], b: [died(2)] }), [
    [],
    ["Died"],
    []
  ])
})

it("shows an event that happens again", () => {
  assert.deepStrictEqual(watch({ a: [] }, { a: [died(1)] }, { a: [died(1), died(2)] }), [[], ["Died"], ["Died"]])
})

it("leaves out the past, also that of a new node", () => {
  assert.deepStrictEqual(watch({ a: [died(1)] }, { a: [died(1)], b: [died(2)] }), [[], []])
})

it("shows the start and the end of a problem, but not a change of its message", () => {
  const changes = new Changes()
  const next = (...messages: ReadonlyArray<string>) => {
    const problems = messages.map((message) => ({
      kind: "Stalled",
      severity: "Warning" as const,
      nodes: ["a"],
      message,
      remedy: ""
    }))
    return changes.next({ reports: [], unresponsive: [], problems }, 0).map(({ _tag }) => _tag)
  }
  assert.deepStrictEqual([next("1 s"), next("2 s"), next()], [["Problem"], [], ["Solved"]])
})
