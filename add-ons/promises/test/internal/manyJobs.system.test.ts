/** Jobs that fill the lease table. */
import type { GossipNode } from "@effect-gossip/promises"
import { simulate } from "@effect-gossip/promises/testing"
import { expect, it, onTestFinished } from "vitest"
import { scaled } from "../../../../packages/core/test/support/scale.ts"
import { recordLog, threeNodes } from "../support.ts"

const startTime = new Date("2030-01-01T02:59:50Z")

const namesOf = (prefix: string, count: number, bytes: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index}-`.padEnd(bytes, "x"))

const scheduleAll = (node: GossipNode, names: ReadonlyArray<string>, runs: Array<string> = []) =>
  Promise.all(names.map((name) => node.cron(name, "0 3 * * *", () => runs.push(name))))

it("runs each of 1,000 jobs of several processes once, grants a lock, and refuses a further job", async () => {
  const { logger } = recordLog()
  const cluster = await simulate({
    nodes: ["a", "b", "c", "d", "e", "f", "g", "h"].slice(0, scaled(2, 8)),
    startTime,
    logger
  })
  onTestFinished(() => cluster.close())
  const names = namesOf("report", 1000, 20)
  const runs: Array<string> = []
  for (const node of cluster.nodes) await scheduleAll(node, names, runs)

  await cluster.advance(12_000)

  expect(runs.toSorted()).toEqual(names.toSorted())
  for (const node of cluster.nodes) expect(await node.lock("import", () => "granted")).toBe("granted")
  await expect(scheduleAll(cluster.nodes[0]!, ["further"])).rejects.toThrow("the lease table has no room for further")
})

it("does not repeat a finished run after many other jobs have come and gone", async () => {
  const { a, b, c, cluster } = await threeNodes({ startTime })
  const runs: Array<string> = []
  for (const node of [a, b]) await scheduleAll(node, ["invoices"], runs)
  await cluster.until(() => runs.length > 0)

  for (const batch of ["first", "second"]) {
    const jobs = await scheduleAll(c, namesOf(batch, 300, 128))
    await cluster.advance(400)
    await Promise.all(jobs.map((job) => job.stop()))
  }
  await a.close()
  await cluster.advance(2000)

  expect(runs).toEqual(["invoices"])
})

it("does not give away the room of a job that is changing its holder", async () => {
  const { a, b, c } = await threeNodes()
  const names = namesOf("report", 504, 128)
  const [first] = await scheduleAll(a, names)
  await scheduleAll(b, names.slice(0, 1))

  await first!.stop()

  await expect(scheduleAll(c, namesOf("further", 1, 128))).rejects.toMatchObject({ code: "InvalidOption" })
})
