/** A process with one map, for `commands.system.test.ts`. It prints the value of `sale` for each line of its input. */
import { join } from "@effect-gossip/promises"
import { createInterface } from "node:readline"
import { z } from "zod"

const node = await join({ cluster: "shop", maps: ["flags"] })
const flags = node.map("flags", { schema: z.object({ share: z.number(), users: z.set(z.string()).optional() }) })
await flags.set("beta", { share: 1, users: new Set(["ada"]) })
console.log("synced")
for await (const line of createInterface(process.stdin)) {
  console.log(`${line}: ${JSON.stringify(await flags.get(line))}`)
}
