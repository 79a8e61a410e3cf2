import { createStore } from "@effect-gossip/promises/fastify-rate-limit"
import rateLimit from "@fastify/rate-limit"
import Fastify from "fastify"
import { describe, expect, it } from "vitest"
import { holdLock, threeNodes } from "../support.ts"

describe("the members", () => {
  it("are reported at first, and after each change", async () => {
    const { a, b, cluster } = await threeNodes()
    const lists: Array<string> = []
    a.onMembers((members) => lists.push(members.map(({ name }) => name).join()))
    await cluster.advance(100)

    await b.close()
    await cluster.crash("c")
    await cluster.until(() => a.members().length === 1)
    await cluster.advance(100)

    expect(lists).toEqual(["a,b,c", "a,c", "a"])
  })
})

describe("a rate limit", () => {
  it("is shared by all nodes, and refuses with a result", async () => {
    const { a, b, c, cluster } = await threeNodes()
    const options = { limit: 3, window: 3000 }

    const results = []
    for (const node of [a, b, c, a]) results.push(await node.limit("ada", options))

    expect(results.map(({ allowed, remaining }) => [allowed, remaining]))
      .toEqual([[true, 2], [true, 1], [true, 0], [false, 0]])
    await cluster.advance(results[3]!.resetAfter)
    expect(await b.limit("ada", options)).toMatchObject({ allowed: true })
  })

  it.for([100, 5])("counts %i per second apart from 5 per 15 minutes, on one key", async (limit) => {
    const { a, b, cluster } = await threeNodes()

    let logins = 0
    for (let attempt = 0; attempt < 20; attempt++) {
      expect(await a.limit("ada", { limit, window: 1000 })).toMatchObject({ allowed: true, remaining: limit - 1 })
      const { allowed } = await b.limit("ada", { limit: 5, window: 900_000 })
      if (allowed) logins++
      await cluster.advance(2000)
    }

    expect(logins).toBe(5)
    expect(await a.limit("ada", { limit: 7, window: 900_000 })).toMatchObject({ allowed: true, remaining: 1 })
  })

  it("keeps the count of a window that lasts until midnight", async () => {
    const { cluster } = await threeNodes({ startTime: new Date("2030-01-01T12:00:00Z") })

    const results = []
    for (const node of cluster.nodes) {
      const window = Date.parse("2030-01-02T00:00:00Z") - cluster.now().getTime()
      results.push((await node.limit("ada", { limit: 2, window })).allowed)
      await cluster.advance(2000)
    }

    expect(results).toEqual([true, true, false])
  })

  it("refuses a window that is no number", async () => {
    const { a } = await threeNodes()

    await expect(a.limit("ada", { limit: 1, window: "1 minute" as never })).rejects
      .toMatchObject({ code: "InvalidOption" })
  })

  it("works as the store of @fastify/rate-limit, with a count for each limited route", async () => {
    const { cluster } = await threeNodes()
    const apps = await Promise.all(cluster.nodes.map(async (node) => {
      const app = Fastify()
      await app.register(rateLimit, { max: 2, timeWindow: "1 minute", store: createStore(node) })
      app.get("/", async () => "home")
      app.get("/login", { config: { rateLimit: { max: 2 } } }, async () => "login")
      return app
    }))

    const statuses = []
    for (const url of ["/", "/login"]) {
      for (const app of apps) statuses.push((await app.inject(url)).statusCode)
    }

    expect(statuses).toEqual([200, 200, 429, 200, 200, 429])
  })

  it("shares one count among the Fastify routes of a group, even if their limits differ", async () => {
    const { a } = await threeNodes()
    const app = Fastify()
    await app.register(rateLimit, { store: createStore(a) })
    app.get("/send", { config: { rateLimit: { max: 3, groupId: "codes" } } }, async () => "ok")
    app.get("/resend", { config: { rateLimit: { max: 2, groupId: "codes" } } }, async () => "ok")

    const statuses = []
    for (const url of ["/send", "/resend", "/resend", "/send", "/send"]) {
      statuses.push((await app.inject(url)).statusCode)
    }

    expect(statuses).toEqual([200, 200, 429, 200, 429])
  })

  it("keeps the count and the end of a Fastify window whose computed length changes", async () => {
    const { a } = await threeNodes()
    const app = Fastify()
    const windows = [60_000, 10_000]
    await app.register(rateLimit, { max: 1, timeWindow: () => windows.shift()!, store: createStore(a) })
    app.get("/", async () => "ok")

    await app.inject("/")

    expect((await app.inject("/")).headers).toMatchObject({ "retry-after": "60" })
  })
})

describe("a closed node", () => {
  it("is not ready, and fails each call with Stopped", async () => {
    const { a } = await threeNodes({ maps: ["flags"] })
    expect(a.readiness()).toEqual({ ready: true, reasons: [] })

    await Promise.all([a.close(), a.close()])

    expect(a.readiness().ready).toBe(false)
    expect(() => a.channel("x").subscribe(() => {})).toThrow("closed")
    const calls = [
      () => a.channel("x").publish(1),
      () => a.map("flags").get("x"),
      () => a.limit("x", { limit: 1, window: 1 }),
      () => a.lock("x", () => {}),
      () => a.cron("x", "* * * * *", () => {})
    ]
    for (const call of calls) await expect(call()).rejects.toMatchObject({ code: "Stopped" })
  })
})

describe("the simulator", () => {
  it("fails a call that does not settle, with a message", async () => {
    const { a, b, cluster } = await threeNodes({ atMost: 10_000 })
    await holdLock(cluster, a, "import")

    await expect(b.lock("import", () => {})).rejects.toMatchObject({
      code: "NotSettled",
      message: expect.stringContaining(`"lock import" still waits after 10000 ms`)
    })
  })

  it("lets no virtual time pass while the work of a lock waits for a real timer", async () => {
    const { a, cluster } = await threeNodes()

    const elapsed = await a.lock("import", async () => {
      await new Promise((resolve) => setTimeout(resolve, 20))
      const before = cluster.now().getTime()
      await new Promise((resolve) => setTimeout(resolve, 50))
      return cluster.now().getTime() - before
    })

    expect(elapsed).toBe(0)
  })

  it("fails a condition that never holds", async () => {
    const { cluster } = await threeNodes()

    await expect(cluster.until(() => false, { atMost: 500 })).rejects.toMatchObject({ code: "NotSettled" })
  })

  it("fails a condition that holds only after it has itself waited beyond the limit", async () => {
    const { cluster } = await threeNodes()
    const holdsLate = () => cluster.advance(2000).then(() => true)

    await expect(cluster.until(holdsLate, { atMost: 500 })).rejects.toMatchObject({ code: "NotSettled" })
  })

  it("keeps maps and rate limits in a rolling deploy that replaces every node", async () => {
    const { a, cluster } = await threeNodes({ maps: ["flags"] })
    const limit = { limit: 1, window: 3_600_000 }
    await a.map("flags").set("sale", true)
    await a.limit("ada", limit)

    let newest = a
    for (const old of cluster.nodes) {
      newest = await cluster.start(`new-${old.name}`)
      await old.close()
    }

    expect(await newest.map("flags").get("sale")).toBe(true)
    expect(await newest.limit("ada", limit)).toMatchObject({ allowed: false })
  })

  it("stops a crashed node at once, although one of its jobs ignores its signal", async () => {
    const { a, cluster } = await threeNodes({ maps: ["flags"] })
    const gate = Promise.withResolvers<void>()
    let hasBegun = false
    await a.cron("report", "* * * * * *", () => {
      hasBegun = true
      return gate.promise
    })
    await cluster.until(() => hasBegun)

    await cluster.crash(a)

    await expect(a.map("flags").set("sale", true)).rejects.toMatchObject({ code: "Stopped" })
    expect(a.readiness().ready).toBe(false)
    gate.resolve()
  })

  it("starts a killed node again, and closing the old one does not stop it", async () => {
    const { a, b, cluster } = await threeNodes()
    await cluster.kill(b)

    const restarted = await cluster.start("b")
    await b.close()

    await cluster.until(() => a.members().length === 3)
    expect(restarted.readiness().ready).toBe(true)
  })
})
