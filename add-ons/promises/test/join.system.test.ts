/** Tests `join` with real sockets, real databases and real processes. The other tests use the simulator. */
import { type GossipNode, join, type JoinOptions } from "@effect-gossip/promises"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { describe, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished } from "vitest"
import { z } from "zod"
import * as Processes from "../../../tests/support/processes.ts"
import * as Postgres from "../../tests/servers/postgres.ts"
import { shareServer } from "../../tests/servers/shareServer.ts"

const keys = randomBytes(32).toString("base64")
const silent = { info() {}, warn() {}, error() {} }
const patience = { timeout: 20_000 }

/** Starts a node in this process, and closes it at the end of the test. */
const startNode = async (options: JoinOptions): Promise<GossipNode> => {
  const node = await join({ keys, host: "127.0.0.1", port: 0, logger: silent, ...options })
  onTestFinished(() => node.close())
  return node
}

const namesOf = (node: GossipNode) => node.members().map(({ name }) => name)

const temporaryFolder = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())

const startFixture = (name: string, env: Record<string, string>) =>
  Processes.start(Path.join(import.meta.dirname, "fixtures", name), [], env)

/** Runs a fixture, which must end by itself and with the status 0. */
const runFixture = Effect.fnUntraced(function*(name: string, env: Record<string, string>) {
  const child = yield* startFixture(name, { GOSSIP_LOCAL_DIRECTORY: yield* temporaryFolder, ...env })
  const status = yield* child.ended.pipe(Effect.timeoutOrElse({
    duration: "1 minute",
    orElse: () => Effect.succeed("still running")
  }))
  expect(status, yield* child.output).toBe(0)
  return { stdout: (yield* child.stdout).trim().split("\n"), stderr: (yield* child.stderr).trim().split("\n") }
}, (effect) => Effect.provide(Effect.scoped(effect), NodeServices.layer))

describe("nodes with seeds and without a database", () => {
  const startPair = async () => {
    const a = await startNode({ name: "a", maps: ["flags"], discovery: "seeds" })
    const b = await startNode({ name: "b", maps: ["flags"], seeds: [a.members()[0]!.address] })
    await expect.poll(() => [namesOf(a), namesOf(b)], patience).toEqual([["a", "b"], ["a", "b"]])
    return [a, b] as const
  }

  it("do not start a cluster if `initialClusterState` says that it exists", async () => {
    const node = await startNode({ discovery: "seeds", initialClusterState: "existing", waitUntilReady: false })
    await expect.poll(() => JSON.stringify(node.readiness()), patience).toContain("GOSSIP_INITIAL_CLUSTER_STATE")
  })

  it("find each other, and share messages, maps and rate limits", async () => {
    const [a, b] = await startPair()
    expect(b.readiness()).toEqual({ ready: true, reasons: [] })

    const received: Array<unknown> = []
    b.channel("news").subscribe((message, { origin }) => received.push([origin, message]))
    await a.channel("news").publish("hello")
    await expect.poll(() => received, patience).toEqual([["a", "hello"]])

    await a.map("flags").set("sale", true)
    await expect.poll(() => b.map("flags").get("sale"), patience).toBe(true)

    const limit = { limit: 1, window: 3_600_000 }
    expect(await a.limit("ada", limit)).toMatchObject({ allowed: true })
    expect(await b.limit("ada", limit)).toMatchObject({ allowed: false })
  })

  it("start before a seed has answered with `waitUntilReady: false`, and are not ready then", async () => {
    const node = await startNode({ seeds: ["127.0.0.1:1"], waitUntilReady: false })
    expect(node.readiness().ready).toBe(false)
  })

  it("report their metrics in the format of Prometheus", async () => {
    const [a] = await startPair()
    await expect.poll(() => a.metrics(), patience).toMatch(/^gossip_members\{.*"alive".*\} 2$/im)
  })

  it("refuse locks and cron jobs with NoLeaseStore, and keep running", async () => {
    const node = await startNode({ discovery: "seeds" })
    const refusal = { code: "NoLeaseStore", message: expect.stringContaining("GOSSIP_DATABASE_URL") }
    await expect(node.lock("stock", () => {})).rejects.toMatchObject(refusal)
    await expect(node.cron("report", "* * * * *", () => {})).rejects.toMatchObject(refusal)
    await node.channel("news").publish("hello")
    expect(node.readiness().ready).toBe(true)
  })
})

describe("the close of a node", () => {
  it("waits for writes that an asynchronous schema is still validating", async () => {
    const a = await startNode({ cluster: "close", maps: ["stock"], discovery: "seeds" })
    const b = await startNode({ cluster: "close", maps: ["stock"], seeds: [a.members()[0]!.address] })
    const received: Array<number> = []
    a.channel<number>("orders").subscribe((count) => received.push(count))
    const schema = z.number().refine(() => sleep(1000, true))

    await Promise.all([
      b.channel("orders", { schema }).publish(2),
      b.map("stock", { schema }).set("tea", 8),
      b.close()
    ])

    await expect.poll(() => received, patience).toEqual([2])
    expect(await a.map("stock").get("tea")).toBe(8)
  })
})

describe.skipIf(Postgres.isSkipped)("nodes with the URL of a PostgreSQL database", () => {
  const server = shareServer(Postgres.start)
  const databaseUrl = Effect.map(server, ({ port }) => `postgres://bench@127.0.0.1:${port}/postgres`)

  it.each([
    ["keyless", "CREATE TABLE $ (key TEXT, value TEXT, version TEXT)", "ADD PRIMARY KEY (key)"],
    ["deferred", "CREATE TABLE $ (key TEXT PRIMARY KEY DEFERRABLE, value TEXT, version TEXT)", "ADD PRIMARY KEY (key)"],
    ["unlogged", "CREATE UNLOGGED TABLE $ (key TEXT PRIMARY KEY, value TEXT, version TEXT)", "SET LOGGED"],
    [
      "newer",
      "CREATE TABLE $ (key TEXT PRIMARY KEY, value TEXT, version TEXT); INSERT INTO $ VALUES ('format', '99', 'a')",
      "has the format version 99"
    ]
  ])("do not start with a lease table that is %s", async (cluster, statements, text) => {
    await Effect.runPromise(Effect.runSync(server).psql(statements.replaceAll("$", `gossip_leases_${cluster}`)))

    for (const discovery of ["sql", "seeds"] as const) {
      await expect(startNode({ cluster, discovery, databaseUrl: Effect.runSync(databaseUrl) }))
        .rejects.toMatchObject({ code: "LeaseStoreFailed", message: expect.stringContaining(text) })
    }
  })

  it("start with seeds although the database is down", async () => {
    const node = await startNode({ discovery: "seeds", databaseUrl: "postgres://shop@127.0.0.1:1/shop" })

    expect(node.readiness().ready).toBe(true)
  })

  it("find each other, and hold a lock one after the other", async () => {
    const options = { cluster: "locks", databaseUrl: Effect.runSync(databaseUrl), leaseDuration: 60_000 }
    const a = await startNode({ ...options, name: "a" })
    const b = await startNode({ ...options, name: "b" })
    await expect.poll(() => namesOf(a), patience).toEqual(["a", "b"])

    const events: Array<string> = []
    const tokens: Array<number> = []
    await Promise.all([a, b].map((node) =>
      node.lock("stock", async ({ token }) => {
        tokens.push(token)
        events.push("begin")
        await sleep(300)
        events.push("end")
      })
    ))
    expect(events).toEqual(["begin", "end", "begin", "end"])
    expect(tokens[1]).toBeGreaterThan(tokens[0]!)
  })

  it.live("let their process end after close", () =>
    Effect.gen(function*() {
      const env = {
        GOSSIP_DATABASE_URL: yield* databaseUrl,
        GOSSIP_HOST: "127.0.0.1",
        GOSSIP_LEASE_DURATION: "1 minute"
      }
      const { stderr } = yield* runFixture("busy.ts", env)
      expect(JSON.parse(stderr.at(-1)!).exitDelay).toBeLessThan(1000)
    }))
})

describe("a process with subscriptions, a cron job, a waiting lock and a socket.io server", () => {
  const env = { GOSSIP_NAME: "web-1", GOSSIP_ZONE: "north", GOSSIP_LEASE_DURATION: "1 minute" }
  const output = shareServer(runFixture("busy.ts", env))
  const report = () => JSON.parse(Effect.runSync(output).stderr.at(-1)!)

  it("reads the GOSSIP_ variables", () => {
    expect(report().members).toMatchObject([{ name: "web-1", zone: "north" }])
  })

  it("writes only JSON lines through pino, with the exception of a listener as err", () => {
    const lines = Effect.runSync(output).stdout.map((line) => JSON.parse(line))
    expect(lines).toContainEqual(expect.objectContaining({ level: 30, msg: expect.stringContaining("listens at") }))
    expect(lines.filter(({ level }) => level >= 50)).toMatchObject([{
      msg: expect.stringContaining("channel orders"),
      err: { type: "TypeError", message: "the order has no price", stack: expect.stringContaining("busy.ts") }
    }])
  })

  it("gets no signal handler, and no call of process.exit", () => {
    expect(report().intrusions).toEqual([])
  })

  it("ends by itself after close, which lets the held lock finish and fails the waiting one", () => {
    expect(report().lockCodes).toEqual(["fulfilled", "Stopped"])
    expect(report().exitDelay).toBeLessThan(1000)
  })
})

describe("a join that fails", () => {
  const output = shareServer(runFixture("failedJoins.ts", {}))
  const report = () => JSON.parse(Effect.runSync(output).stdout.at(-1)!)

  it("names the wrong option or variable", () => {
    expect(report()).toMatchObject({
      wrongPort: expect.stringMatching(/^InvalidOption: .*port/is),
      wrongKey: expect.stringMatching(/^InvalidOption: .*key/is),
      listOfKeys: expect.stringMatching(/^InvalidOption: the option keys must be a string/),
      wrongSignal: expect.stringMatching(/^InvalidOption: the option signal must be an AbortSignal/),
      wrongMap: expect.stringMatching(/^InvalidOption: .*two words/s),
      wrongVariable: expect.stringMatching(/^InvalidOption: .*GOSSIP_PORT/s)
    })
  })

  it("stops waiting for a seed when its signal aborts", () => {
    expect(report().aborted).toMatch(/^Aborted: /)
  })

  it("leaves nothing that keeps the process alive", () => {
    expect(report().exitDelay).toBeLessThan(1000)
  })
})

describe("a process that gets SIGTERM", () => {
  it.live("keeps a cron job from the next process until the run has ended, although the run ignores its signal", () =>
    Effect.gen(function*() {
      const env = { GOSSIP_LOCAL_DIRECTORY: yield* temporaryFolder }
      const began = /began with token (\d+)/
      const first = yield* startFixture("stubbornJob.ts", { ...env, GOSSIP_NAME: "first" })
      const [, firstToken] = yield* first.wrote(began)
      const second = yield* startFixture("stubbornJob.ts", { ...env, GOSSIP_NAME: "second" })
      yield* second.wrote(/member first at \S+ joined/)

      yield* first.signal("SIGTERM")
      yield* first.wrote(/the signal has aborted/)
      // this is longer than a lease lasts, so the first process must also go on renewing its lease
      yield* Effect.sleep("5 seconds")
      expect(yield* second.stdout).not.toMatch(began)

      yield* first.type("end the run")
      expect(yield* first.ended).toBe(0)
      const [, secondToken] = yield* second.wrote(began)
      expect(Number(secondToken)).toBeGreaterThan(Number(firstToken))
    }).pipe(Effect.provide(NodeServices.layer)))
})
