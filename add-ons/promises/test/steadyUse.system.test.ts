import type { GossipNode } from "@effect-gossip/promises"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import { simulate } from "@effect-gossip/promises/testing"
import { Effect } from "effect"
import { Server } from "socket.io"
import { expect, it, onTestFinished } from "vitest"
import { assertNoLeak } from "../../../packages/core/test/support/leaks.ts"

/** This signal never aborts, so it keeps each listener that the package forgets to remove. */
const shutdown = new AbortController().signal

const ignore = () => {}

const useChannel = async (node: GossipNode, round: number) => {
  const room = node.channel(`room ${round}`)
  const unsubscribe = room.subscribe(ignore, { signal: shutdown })
  await room.publish(round)
  await node.channel("news").publish(round)
  unsubscribe()
}

const useMap = async (node: GossipNode, round: number) => {
  const sessions = node.map("sessions")
  const request = new AbortController()
  sessions.subscribe(ignore, { onCaughtUp: ignore, signal: request.signal })
  node.onMembers(ignore, { signal: request.signal })
  await sessions.set("permanent", round, { timeToLive: 86_400_000 })
  // These calls overlap, so the reads have to wait for the write.
  const key = `session ${round}`
  await Promise.all([sessions.set(key, round, { timeToLive: 10 }), sessions.get(key), sessions.entries()])
  // This key is fixed, because a map remembers its last 65,536 deleted keys on purpose.
  await sessions.delete("absent")
  await Promise.all([sessions.deleteAll(["absent"]), sessions.getEntry(key), sessions.entriesWithPrefix("session")])
  request.abort()
}

const useLeases = async (node: GossipNode, round: number) => {
  const name = `order-${round}`
  const abortSecondCaller = async () => {
    const request = new AbortController()
    const waiting = node.lock(name, ignore, { signal: request.signal })
    request.abort()
    await waiting.catch(ignore)
  }
  await node.lock(name, abortSecondCaller, { signal: shutdown })

  const job = await node.cron("restarted", "0 3 * * *", ignore)
  await job.stop()
}

it("channels, maps, limits, locks, jobs and socket.io leave nothing in memory", async () => {
  const cluster = await simulate({ nodes: ["a", "b"], maps: ["sessions"] })
  onTestFinished(() => cluster.close())
  const [a, b] = cluster.nodes

  const seen = { messages: 0, runs: 0 }
  b.channel("news").subscribe(async () => seen.messages++)
  await b.cron("permanent", "*/2 * * * * *", () => seen.runs++)

  const serverOfA = new Server({ adapter: createAdapter(a, { requestsTimeout: 120_000 }) })
  const serverOfB = new Server({ adapter: createAdapter(b) })
  serverOfB.on("question", (answer) => answer())
  await cluster.advance(1000)

  const useSocketIo = async (round: number) => {
    serverOfA.to(`room ${round}`).emit("news", round)
    let isAnswered = false
    serverOfA.serverSideEmit("question", () => {
      isAnswered = true
    })
    await cluster.until(() => isAnswered)
  }

  const useAll = async (round: number) => {
    await useChannel(a, round)
    await useMap(a, round)
    for (const node of [a, b]) await node.limit(`user ${round}`, { limit: 1, window: 1000 })
    await useLeases(a, round)
    await useSocketIo(round)
  }

  await Effect.runPromise(assertNoLeak({
    runRound: (round) => Effect.promise(() => useAll(round)),
    // A node keeps its messages, tombstones and expired rate limits for about a minute.
    afterWindow: Effect.promise(() => cluster.advance(80_000)),
    // The owner of a rate limit remembers its last 16,384 answers to other nodes, and each round adds one.
    keptPerRound: { Map: 1, Object: 1, "elements of Map": 2 }
  }))
  expect(seen.messages).toBeGreaterThan(50)
  expect(seen.runs).toBeGreaterThan(50)
})
