import { expect, test } from "vitest"
import { threeNodes } from "./support.ts"

test("a nickname applies in the time zone of the job", async () => {
  const { a, cluster } = await threeNodes({ startTime: new Date("2030-06-30T22:59:58Z") })
  const runs: Array<Date> = []
  await a.cron("report", "@daily", ({ scheduledAt }) => runs.push(scheduledAt), { timeZone: "Europe/London" })
  expect(await cluster.until(() => runs[0])).toEqual(new Date("2030-06-30T23:00Z"))
})

test("a refused schedule names its cause", async () => {
  const { a } = await threeNodes()
  await expect(a.cron("report", "0 3 * * *", () => {}, { timeZone: "BST" })).rejects.toThrow("Europe/London")
  await expect(a.cron("report", "0 24 * * *", () => {})).rejects.toThrow("the field hour")
})
