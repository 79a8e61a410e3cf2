import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { type Cluster, type LocalNode, nodeWith } from "../../../src/internal/data/localNodes.ts"

const node = (name: string, startedAt: number, isSynced: boolean): LocalNode => {
  const copies = new Map([["Users", { name: "Users", kind: "Map", isSynced, keys: 0 }]])
  const document = { startedAt, notReady: [], isStopping: false } as unknown as LocalNode["document"]
  return {
    name,
    target: { _tag: "Unresolved", name },
    timeout: 1000,
    copies,
    isComplete: true,
    document
  }
}

it("chooses the synced node that has started last, because an upgrade begins with new processes", () => {
  const cluster = { localNodes: [node("old", 1, true), node("new", 2, true), node("starting", 3, false)] }
  expect(Effect.runSync(nodeWith(cluster as unknown as Cluster, "Users")).name).toBe("new")
})

it("does not call a map missing if a node has not listed all its maps", () => {
  const cluster = { localNodes: [{ ...node("large", 1, true), isComplete: false }] }
  const failure = Effect.runSync(Effect.flip(nodeWith(cluster as unknown as Cluster, "Orders")))
  expect(failure.error).toContain("cannot list all maps and CRDTs of large")
})
