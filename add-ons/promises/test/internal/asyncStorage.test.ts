/** Work that outlives a request does not keep its `AsyncLocalStorage`. */
import { createAdapter } from "@effect-gossip/promises/socket.io"
import { simulate } from "@effect-gossip/promises/testing"
import { AsyncLocalStorage } from "node:async_hooks"
import { createServer } from "node:http"
import { Server } from "socket.io"
import { expect, onTestFinished, test } from "vitest"
import { threeNodes } from "../support.ts"

const request = new AsyncLocalStorage<string>()

test("the leases keep no storage of the first lock, and the work of each lock has that of its caller", async () => {
  const ofLines: Array<string | undefined> = []
  const log = (_: object, message: string): void => {
    if (message.includes("got the lease")) ofLines.push(request.getStore())
  }
  const cluster = await simulate({ nodes: ["a"], logger: { info: log, warn: log, error: log } })
  onTestFinished(() => cluster.close())
  const [a] = cluster.nodes
  const lock = (name: string) => request.run(name, () => a.lock("report", () => request.getStore()))
  expect(await Promise.all([lock("first"), lock("second")])).toEqual(["first", "second"])
  expect(new Set(ofLines)).toEqual(new Set([undefined]))
})

test("a job keeps no storage of the request that has scheduled it", async () => {
  const { a, cluster } = await threeNodes()
  const ofRuns: Array<string | undefined> = []
  await request.run("first", () => a.cron("report", "* * * * * *", () => void ofRuns.push(request.getStore())))
  await cluster.until(() => ofRuns.length > 0)
  expect(new Set(ofRuns)).toEqual(new Set([undefined]))
})

test("a namespace of socket.io keeps no storage of the request that has made it", async () => {
  const { a, b, cluster } = await threeNodes()
  const [sender, receiver] = [a, b].map((node) => {
    const io = new Server(createServer(), { adapter: createAdapter(node) })
    return request.run("first", () => io.of("/shop"))
  })
  const ofEvents: Array<string | undefined> = []
  receiver!.on("ping", (answer: () => void) => {
    ofEvents.push(request.getStore())
    answer()
  })
  await cluster.advance(1000)
  sender!.serverSideEmit("ping", () => ofEvents.push(request.getStore()))
  await cluster.until(() => ofEvents.length === 2)
  expect(ofEvents).toEqual([undefined, undefined])
})
