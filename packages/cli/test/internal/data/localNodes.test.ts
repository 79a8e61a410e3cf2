import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { type Cluster, type LocalNode, nodeWith } from "../../../src/internal/data/localNodes.ts"

const node = (name: string, startedAt: number, isSynced: boolean): LocalNode => {
  const copies = new Map([["Users", { name: "Users", kind: "Map", isSynced, keys: 0 }]])
  const document = { startedAt } as LocalNode["document"]
  return { name, socket: name, timeout: 1000, copies, isComplete: true, document }
}

it("chooses the synced node that has started last, because an upgrade begins with new processes", () => {
  const cluster = { localNodes: [node("old", 1, true), node("new", 2, true), node("starting", 3, false)] }
  expect(Effect.runSync(nodeWith(cluster as unknown as Cluster, "Users")).name).toBe("new")
})
