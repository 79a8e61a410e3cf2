/** The adapter on real nodes, for behaviour that depends on how long the close of a node really takes. */
import { join } from "@effect-gossip/promises"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import { randomBytes } from "node:crypto"
import { Server } from "socket.io"
import { expect, it, onTestFinished } from "vitest"
import { recordLog } from "./support.ts"

const keys = randomBytes(32).toString("base64")
const polling = { timeout: 30_000 }

const startServer = async (seeds: ReadonlyArray<string>) => {
  const { logger } = recordLog()
  const node = await join({ keys, logger, seeds, discovery: "seeds", host: "127.0.0.1", port: 0 })
  onTestFinished(() => node.close())
  return { node, io: new Server({ adapter: createAdapter(node) }) }
}

it("delivers a burst that was emitted just before the node closed", async () => {
  const receiver = await startServer([])
  const sender = await startServer(receiver.node.members().map(({ address }) => address))
  await expect.poll(() => sender.io.of("/").adapter.serverCount(), polling).toBe(2)
  let arrived = 0
  receiver.io.on("text", () => arrived++)

  // These 4 MB are more than the topic sends in the time that the close takes.
  for (let count = 0; count < 4000; count++) sender.io.serverSideEmit("text", "x".repeat(1000))
  await sender.node.close()

  await expect.poll(() => arrived, polling).toBe(4000)
})
