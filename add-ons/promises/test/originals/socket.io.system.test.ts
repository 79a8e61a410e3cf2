/** Compares our adapter with the memory adapter and the Redis adapter of socket.io, on generated programs. */
import { join } from "@effect-gossip/promises"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { createAdapter as createRedisAdapter } from "@socket.io/redis-adapter"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { randomBytes } from "node:crypto"
import { createClient } from "redis"
import { expect, it, onTestFinished } from "vitest"
import { scaled } from "../../../../packages/core/test/support/scale.ts"
import { isInstalled } from "../../../../tests/support/processes.ts"
import { startRedis } from "../../../../tests/support/servers/redis.ts"
import { recordLog } from "../support.ts"
import {
  generateProgram,
  generateRequests,
  namespaces,
  type Program,
  runProgram,
  runRequests,
  startServer,
  type TestServer
} from "./socketPrograms.ts"

const programs = scaled(30, 1000)
const hasRedis = isInstalled("redis-server") || process.env["CI"] !== undefined
const keys = randomBytes(32).toString("base64")

const startWithGossip = async (seeds: ReadonlyArray<string> = []) => {
  const node = await join({ keys, logger: recordLog().logger, seeds, discovery: "seeds", host: "127.0.0.1", port: 0 })
  onTestFinished(() => node.close())
  return { ...await startServer({ adapter: createAdapter(node) }), seeds: node.members().map(({ address }) => address) }
}

const startWithRedis = async (url: string) => {
  const connect = async () => {
    const client = await createClient({ url }).connect()
    onTestFinished(() => client.close())
    return client
  }
  return startServer({ adapter: createRedisAdapter(await connect(), await connect()) })
}

it("gives local clients the same events, and the handler the same errors, as the memory adapter", async () => {
  const observe = async (program: Program, { connectClients }: TestServer) => {
    const { finish, sockets } = await connectClients()
    for (const socket of sockets) socket.on("disconnecting", () => socket.to([...socket.rooms]).emit("left"))
    const errors = runProgram(program, sockets)
    return { errors, events: await finish() }
  }
  const gossip = await startWithGossip()
  const memory = await startServer()

  for (let seed = 0; seed < programs; seed++) {
    const program = generateProgram(seed)
    expect(await observe(program, gossip), `seed ${seed}`).toEqual(await observe(program, memory))
  }
})

/** The Redis adapter throws if a broadcast has a symbol. Our adapter must treat the symbol like `undefined`. */
const withoutSymbols = (program: Program): Program =>
  program.map((step) => step.payload === "symbol" ? { ...step, payload: "nothing" } : step)

it.runIf(hasRedis)("gives the same events at another server, and the same answers, as the Redis adapter", async () => {
  const observe = async (program: Program, seed: number, [sender, receiver]: readonly [TestServer, TestServer]) => {
    const local = await sender.connectClients()
    const remote = await receiver.connectClients()
    runProgram(program, local.sockets)
    for (const name of namespaces) {
      // Both adapters keep the order of a sender, so this event arrives after all steps in its namespace.
      sender.io.of(name).serverSideEmit("end")
      await new Promise((resolve) => receiver.io.of(name).once("end", resolve))
    }
    // Disconnect the local clients before the requests, because the Redis adapter moves these clients later than ours.
    await local.finish()
    const answers = await runRequests(generateRequests(seed), local.sockets, remote.sockets)
    return { answers, events: await remote.finish() }
  }
  const scope = Scope.makeUnsafe()
  onTestFinished(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const { url } = await Effect.runPromise(startRedis.pipe(Scope.provide(scope), Effect.provide(NodeServices.layer)))
  const redis = [await startWithRedis(url), await startWithRedis(url)] as const
  const first = await startWithGossip()
  const gossip = [first, await startWithGossip(first.seeds)] as const
  for (const { io } of [...redis, ...gossip]) {
    for (const name of namespaces) {
      await expect.poll(() => io.of(name).adapter.serverCount(), { timeout: 30_000 }).toBe(2)
    }
  }

  for (let seed = 0; seed < programs; seed++) {
    const program = generateProgram(seed)
    const expected = await observe(withoutSymbols(program), seed, redis)
    expect(await observe(program, seed, gossip), `seed ${seed}`).toStrictEqual(expected)
  }
})
