/**
 * Runs three copies of the application on simulated nodes. The time of the nodes is virtual, and the sockets are real.
 */
import { simulate } from "@effect-gossip/promises/testing"
import type { FastifyInstance } from "fastify"
import { io, type Socket } from "socket.io-client"
import { expect, onTestFinished, test } from "vitest"
import { buildApp, maps, type Status } from "./app.ts"

const startCluster = async () => {
  const cluster = await simulate({ nodes: ["a", "b", "c"], maps })
  const a = await buildApp(cluster.nodes[0])
  const b = await buildApp(cluster.nodes[1])
  const c = await buildApp(cluster.nodes[2])
  onTestFinished(async () => {
    for (const app of [a, b, c]) await app.close()
    await cluster.close()
  })
  return { cluster, a, b, c }
}

const statusOf = async (app: FastifyInstance) => (await app.inject("/status")).json<Status>()

const setPartyMode = (app: FastifyInstance, enabled: unknown) =>
  app.inject({ method: "PUT", url: "/flags/party-mode", payload: { enabled } })

const orderCoffee = async (app: FastifyInstance) => (await app.inject({ method: "POST", url: "/coffee" })).statusCode

const next = (socket: Socket, event: string) => new Promise((resolve) => socket.once(event, resolve))

const connect = async (app: FastifyInstance) => {
  const socket = io(await app.listen({ host: "127.0.0.1", port: 0 }), { transports: ["websocket"] })
  onTestFinished(() => {
    socket.close()
  })
  await next(socket, "connect")
  return socket
}

test("a chat message reaches a client of another process, and an invalid one does not", async () => {
  const { a, b, cluster } = await startCluster()
  const ada = await connect(a)
  const bob = await connect(b)
  const received = next(bob, "message")

  ada.emit("say", null, "not a callback")
  expect(await ada.emitWithAck("say", { user: "Ada", text: " " })).toEqual({ accepted: false })
  expect(await ada.emitWithAck("say", { user: "Ada", text: "Hello", process: "forged" })).toEqual({ accepted: true })
  await cluster.advance(1000)

  expect(await received).toEqual({ user: "Ada", text: "Hello", process: "a" })
})

test("the flag reaches a process that was cut off, once the partition has healed", async () => {
  const { a, b, c, cluster } = await startCluster()

  await cluster.partition(["c"])
  await setPartyMode(a, true)
  await cluster.advance(30_000)
  expect(await statusOf(b)).toMatchObject({ members: ["a", "b"], partyMode: true })
  expect(await statusOf(c)).toMatchObject({ members: ["c"], partyMode: false })

  await cluster.heal()
  await cluster.advance(30_000)
  expect(await statusOf(c)).toMatchObject({ members: ["a", "b", "c"], partyMode: true })
})

test("the flag accepts only a boolean", async () => {
  const { a } = await startCluster()
  expect((await setPartyMode(a, "yes")).statusCode).toBe(400)
})

test("all processes together serve five coffees a minute", async () => {
  const { a, b, c, cluster } = await startCluster()

  for (const app of [a, b, c, a, b]) expect(await orderCoffee(app)).toBe(200)
  for (const app of [a, b, c]) expect(await orderCoffee(app)).toBe(429)

  await cluster.advance(60_000)
  expect(await orderCoffee(c)).toBe(200)
})

test("another process takes the job over after a crash", async () => {
  const { a, b, cluster } = await startCluster()
  const before = await cluster.until(async () => (await statusOf(a)).lastRun)

  await cluster.crash(before.process)
  const crashedAt = cluster.now()
  await cluster.advance(20_000)

  const { lastRun } = await statusOf(before.process === "a" ? b : a)
  expect(lastRun!.process).not.toBe(before.process)
  expect(Date.parse(lastRun!.scheduledAt)).toBeGreaterThan(crashedAt.getTime())
})

test("a process shows no metrics to visitors, and is ready until its node closes", async () => {
  const { a, cluster } = await startCluster()
  await cluster.advance(1000)
  expect((await a.inject("/metrics")).statusCode).toBe(404)
  expect((await a.inject("/ready")).json()).toEqual({ ready: true, reasons: [] })

  await cluster.nodes[0].close()
  expect((await a.inject("/ready")).statusCode).toBe(503)
})
