import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { type Cluster, type LocalNode, nodeWith } from "../../../src/internal/data/localNodes.ts"

const node = (name: string, startedAt: number, isSynced: boolean): LocalNode => {
  const copies = new Map([["Users", { name: "Users", kind: "Map", isSynced, keys: 0 }]])
  const document = { startedAt, notReady: [] } as unknown as LocalNode["document"]
  return {
    name,
    target: { _tag: "Unresolved", name },
    release: "Current",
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

it("prefers a node of this release to a newer process of an older one", () => {
  const localNodes = [
    { ...node("oldest", 3, true), release: "WithoutRequests" },
    { ...node("older", 2, true), release: "WithOlderRequests" },
    node("current", 1, true)
  ]
  const choose = (count: number): string =>
    Effect.runSync(nodeWith({ localNodes: localNodes.slice(0, count) } as unknown as Cluster, "Users")).name
  expect([choose(3), choose(2)]).toEqual(["current", "older"])
})
