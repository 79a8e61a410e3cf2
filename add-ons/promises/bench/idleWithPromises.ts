/** An idle application on `@effect-gossip/promises`. It answers each order with its resident memory. */
import { join } from "@effect-gossip/promises"
import { setTimeout as sleep } from "node:timers/promises"
import { answerOrders } from "./memoryReport.ts"
import { processes } from "./orders.ts"

const logger = { info: () => {}, warn: () => {}, error: (_: object, message: string) => console.error(message) }
const node = await join({ cluster: "idle", maps: ["flags"], logger })
while (node.members().length < processes) await sleep(100)

const evictions = node.channel<string>("evictions")
evictions.subscribe(() => {})
await evictions.publish("user:1")
await node.map<boolean>("flags").set("dark-mode", true)
await node.limit("user:1", { limit: 10, window: 60_000 })
await node.cron("report", "0 3 * * *", () => {})

answerOrders()
