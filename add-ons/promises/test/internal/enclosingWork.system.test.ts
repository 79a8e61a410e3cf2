/** A lock protects the maps that its own work writes, and no other lock depends on gossip. */
import type { GossipNode } from "@effect-gossip/promises"
import type { SimulatedCluster } from "@effect-gossip/promises/testing"
import { EventEmitter } from "node:events"
import { describe, expect, test } from "vitest"
import { threeNodes } from "../support.ts"

const options = { maps: ["shop"] }

const sell = (node: GossipNode): Promise<number> =>
  node.lock("stock", async () => {
    const shop = node.map<number>("shop")
    const sold = await shop.get("sold") ?? 0
    await shop.set(`order ${sold}`, 1)
    await shop.set("sold", sold + 1)
    return sold + 1
  })

/** Takes a lock whose work does nothing, and returns whether that has succeeded within `millis`. */
const locksWithin = async (cluster: SimulatedCluster, node: GossipNode, name: string, millis: number) => {
  let isDone = false
  node.lock(name, () => {
    isDone = true
  }).catch(() => {})
  await cluster.advance(millis)
  return isDone
}

test("three processes lose no update inside a lock", async () => {
  const { a, b, c } = await threeNodes(options)
  const counts: Array<number> = []
  for (let round = 0; round < 10; round++) counts.push(...await Promise.all([a, b, c].map(sell)))
  expect(new Set(counts).size).toBe(30)
})

test("a lock waits for the end of a partition in which all processes reach the database", async () => {
  const { a, b, cluster } = await threeNodes(options)
  await cluster.partition([a])
  await sell(a)
  const second = sell(b)
  await cluster.advance(30_000)
  await cluster.heal()
  expect(await second).toBe(2)
})

test("the next holder of a job sees the writes of its last run", async () => {
  const { a, b, cluster } = await threeNodes(options)
  const counts: Array<number> = []
  const schedule = (node: GossipNode) =>
    node.cron("count", "*/5 * * * * *", async () => {
      const shop = node.map<number>("shop")
      counts.push((await shop.get("runs") ?? 0) + 1)
      await shop.set("runs", counts.at(-1)!)
    })
  const job = await schedule(a)
  await schedule(b)
  await cluster.partition([a])
  await cluster.until(() => counts.length === 2)
  await job.stop()
  await cluster.advance(10_000)
  await cluster.heal()
  await cluster.until(() => counts.length === 3)
  expect(counts).toEqual([1, 2, 3])
})

describe("in a partition, a lock without maps works", () => {
  test("although a request has written to a map meanwhile", async () => {
    const { a, b, cluster } = await threeNodes(options)
    await b.lock("warm", () => {})
    await cluster.partition([a])
    const begun = Promise.withResolvers<void>()
    const request = Promise.withResolvers<void>()
    const migration = a.lock("migration", () => {
      begun.resolve()
      return request.promise
    })
    await begun.promise
    await a.map("shop").set("visitor", 1)
    request.resolve()
    await migration
    expect(await locksWithin(cluster, b, "migration", 500)).toBe(true)
  })

  test("after locks for 20 orders have written to a map", async () => {
    const { a, b, cluster } = await threeNodes(options)
    await b.lock("warm", () => {})
    await cluster.partition([a])
    for (let order = 0; order < 20; order++) await a.lock(`order:${order}`, () => a.map("shop").set(`paid ${order}`, 1))
    expect(await locksWithin(cluster, b, "migration", 500)).toBe(true)
  })

  test("and so does a job that moves to another process", async () => {
    const { a, b, cluster } = await threeNodes(options)
    const runs: Array<string> = []
    const job = await a.cron("report", "*/5 * * * * *", () => runs.push("a"))
    await b.cron("report", "*/5 * * * * *", () => runs.push("b"))
    await cluster.partition([a])
    await a.map("shop").set("visitor", 1)
    await job.stop()
    await cluster.advance(30_000)
    expect(runs.filter((name) => name === "b").length).toBeGreaterThan(4)
  })
})

test.for(["expired", "deleted"])("a new process gets a lock whose entry has been %s for 10 minutes", async (how) => {
  const { a, cluster } = await threeNodes(options)
  await a.lock("stock", async () => {
    await a.map("shop").set("reserved", 1, { timeToLive: 1000 })
    if (how === "deleted") await a.map("shop").delete("reserved")
  })
  await cluster.advance(600_000)
  expect(await locksWithin(cluster, await cluster.start("d"), "stock", 1000)).toBe(true)
})

describe("a lock inside the same lock", () => {
  test("runs afterwards, without a warning, if the outer work does not wait for it", async () => {
    const { a, cluster, lines } = await threeNodes()
    const events = new EventEmitter()
    const results: Array<string> = []
    events.on("sold", () => a.lock("stock", () => results.push("reordered")))
    await a.lock("stock", () => events.emit("sold"))
    await cluster.advance(5000)
    expect(results).toEqual(["reordered"])
    expect(lines.filter(({ level }) => level !== "info")).toEqual([])
  })

  test("logs its cause if the outer work waits for it", async () => {
    const { a, cluster, lines } = await threeNodes()
    a.lock("stock", async ({ signal }) => {
      await Promise.resolve()
      await a.lock("stock", () => {}, { signal })
    }).catch(() => {})
    await cluster.advance(5000)
    expect(lines.map(({ message }) => message).join("\n")).toContain("the lock stock is taken inside the same lock")
  })
})
