import type { GossipNode } from "@effect-gossip/promises"
import { AsyncLocalStorage } from "node:async_hooks"
import { describe, expect, it } from "vitest"
import { threeNodes } from "../support.ts"

interface Kind {
  readonly name: string
  readonly subscribe: (node: GossipNode, listener: () => Promise<void>) => unknown
  readonly cause: (node: GossipNode, value: number) => Promise<void>
}

const kinds: Array<Kind> = [
  {
    name: "channel",
    subscribe: (node, listener) => node.channel("room").subscribe(listener),
    cause: (node, value) => node.channel("room").publish(value)
  },
  {
    name: "map",
    subscribe: (node, listener) => node.map("flags").subscribe(listener),
    cause: (node, value) => node.map("flags").set("x", value)
  }
]

describe("a subscription", () => {
  it.each(kinds)("of a $name keeps the `AsyncLocalStorage` of its subscriber", async ({ cause, subscribe }) => {
    const { a, b, cluster } = await threeNodes({ maps: ["flags"] })
    const storage = new AsyncLocalStorage<string>()
    const seen: Array<string> = []
    for (const user of ["ann", "bob"]) {
      storage.run(user, () =>
        subscribe(a, async () => {
          seen.push(`${user} sees ${storage.getStore()}`)
        }))
    }

    for (const [value, publisher] of [a, b, a].entries()) {
      await storage.run("publisher", () => cause(publisher, value))
      await cluster.until(() => seen.length === 2)
      expect(seen.splice(0).sort()).toEqual(["ann sees ann", "bob sees bob"])
    }
  })
})
