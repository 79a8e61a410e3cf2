/** Runs in the user's project, in Jest without flags. Each test needs a part of the bundle that loads on demand. */
const { join } = require("@effect-gossip/promises")
const { simulate } = require("@effect-gossip/promises/testing")
const { randomBytes } = require("node:crypto")

jest.setTimeout(60_000)

test("a stored map survives a restart", async () => {
  const options = { name: "a", maps: ["flags"], directory: "data" }
  const sale = { until: new Date(0), items: new Set(["tea"]), banner: Buffer.from("sale") }
  const first = await join(options)
  await first.map("flags").set("sale", sale)
  await first.close()

  const second = await join(options)
  const stored = await second.map("flags").get("sale")
  await second.close()
  expect(stored).toEqual(sale)
})

test("a lock in PostgreSQL keeps a second node out until it is released", async () => {
  const options = { databaseUrl: process.env.DATABASE_URL, host: "127.0.0.1", keys: randomBytes(32).toString("base64") }
  const first = await join(options)
  const second = await join(options)
  try {
    const firstToken = await first.lock("stock", async ({ token }) => {
      const attempt = second.lock("stock", () => {}, { signal: AbortSignal.timeout(500) })
      await expect(attempt).rejects.toMatchObject({ code: "Aborted" })
      return token
    })
    expect(await second.lock("stock", ({ token }) => token)).toBeGreaterThan(firstToken)
  } finally {
    await Promise.all([first.close(), second.close()])
  }
})

test("a write reaches another simulated node", async () => {
  const cluster = await simulate({ nodes: ["a", "b"], maps: ["flags"] })
  const [a, b] = cluster.nodes
  await a.map("flags").set("sale", true)
  await cluster.until(() => b.map("flags").get("sale"))
  await cluster.close()
})

test("a map keeps a result of structuredClone, whose classes are not those of the test", async () => {
  const user = { roles: new Set(["admin"]), limits: new Map([["day", 5]]), since: new Date(5) }
  const cluster = await simulate({ nodes: ["a"], maps: ["users"] })
  const users = cluster.nodes[0].map("users")
  await users.set("ann", structuredClone(user))
  const stored = await users.get("ann")
  await cluster.close()
  expect(stored).toEqual(user)
})
