/** Runs in the user's project: CommonJS uses a real and a simulated node, without any optional peer. */
const { GossipError, join } = require("@effect-gossip/promises")
const { createStore } = require("@effect-gossip/promises/fastify-rate-limit")
const { simulate } = require("@effect-gossip/promises/testing")
const { Effect } = require("effect")
const assert = require("node:assert/strict")

const main = async () => {
  assert.match(require("effect/package.json").version, /^3\./)
  for (const name of ["socket.io", "vitest"]) assert.throws(() => require.resolve(name))
  assert.equal((await import("@effect-gossip/promises")).GossipError, GossipError)
  assert.equal(GossipError.name, "GossipError")

  const node = await join()
  assert.equal(await node.lock("stock", () => Effect.runPromise(Effect.succeed(3))), 3)
  assert.equal(typeof createStore(node), "function")
  await node.close()

  const cluster = await simulate({ nodes: ["a", "b"], maps: ["flags"] })
  const [a, b] = cluster.nodes
  await a.map("flags").set("sale", true)
  await cluster.until(() => b.map("flags").get("sale"))
  await cluster.close()
}

// the process also ends if a promise can never settle, which must not count as a success
process.exitCode = 1
main().then(() => {
  process.exitCode = 0
})
