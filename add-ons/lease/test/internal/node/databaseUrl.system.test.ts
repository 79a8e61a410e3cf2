import { Status } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Schedule } from "effect"
import { execFile } from "node:child_process"
import * as Fs from "node:fs"
import { promisify } from "node:util"
import { refusal, start } from "../../../../../packages/node/test/nodes.ts"
import * as Postgres from "../../../../tests/servers/postgres.ts"
import { shareServer } from "../../../../tests/servers/shareServer.ts"

const password = "hunter2/@#"
const common = { host: "127.0.0.1", port: 0, leaveTimeout: 0, leaseDuration: "1 minute" } as const
const Node = (options: LeaseNode.Options) =>
  Layer.provideMerge(Lease.layer(), LeaseNode.layer({ ...common, ...options }))

/** Starts a server that asks the user `shop` for a password. */
const startServer = Effect.gen(function*() {
  const { port, psql } = yield* Postgres.start
  yield* psql(`CREATE USER shop PASSWORD '${password}'`)
  yield* psql("CREATE DATABASE shop OWNER shop")
  const rules = (yield* psql("SHOW hba_file")).trim()
  Fs.writeFileSync(rules, `host all shop 127.0.0.1/32 scram-sha-256\n${Fs.readFileSync(rules, "utf8")}`)
  yield* psql("SELECT pg_reload_conf()")
  const connections = Effect.map(psql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'shop'"), Number)
  const url = `postgres://shop:${encodeURIComponent(password)}@127.0.0.1:${port}/shop`
  return { connections, url }
})

describe.skipIf(Postgres.isSkipped)("nodes with the URL of a PostgreSQL database", { timeout: 60_000 }, () => {
  const server = shareServer(startServer)

  it.live("find each other, share their leases, hide the password, and close their connections", () =>
    Effect.gen(function*() {
      const { connections, url } = yield* server
      const nodes = [
        yield* start(Node({ cluster: "shop", databaseUrl: url })),
        yield* start(Node({ cluster: "shop" }), { GOSSIP_DATABASE_URL: url })
      ]
      const acquired: Array<string> = []
      for (const { context, lines, membership, readiness } of nodes) {
        yield* membership.awaitMembers(2)
        yield* readiness.await
        acquired.push(...yield* Context.get(context, Lease.Lease).acquire(["job"]))
        const status = yield* Context.get(context, Status.Status).get
        assert.notInclude(JSON.stringify([lines, status]), "hunter2")
      }
      assert.deepStrictEqual(acquired, ["job"])
      assert.isAbove(yield* connections, 0)
      for (const { stop } of nodes) yield* stop
      // The server needs a moment to notice that a connection has closed.
      const schedule = Schedule.spaced("100 millis")
      assert.strictEqual(yield* Effect.repeat(connections, { until: (count) => count === 0, times: 20, schedule }), 0)
    }))

  it.live("take their leases from the database if they have seeds", () =>
    Effect.gen(function*() {
      const { url } = yield* server
      const first = yield* start(Node({ cluster: "seeded", databaseUrl: url, discovery: "seeds" }))
      const seeds = [(yield* first.membership.self).address]
      const second = yield* start(Node({ cluster: "seeded", databaseUrl: url, seeds }))
      const acquired = yield* Effect.forEach(
        [first, second],
        ({ context, readiness }) => Effect.andThen(readiness.await, Context.get(context, Lease.Lease).acquire(["job"]))
      )
      assert.deepStrictEqual(acquired, [["job"], []])
    }))

  it.live("explain a wrong password, a missing database and a server without TLS", () =>
    Effect.gen(function*() {
      const { url } = yield* server
      const mistakes = [
        [url.replace("hunter2", "hunter3"), `password authentication failed for user "shop". Check the user`],
        [`${url}s`, `database "shops" does not exist`],
        [`${url}?sslmode=require`, "The server does not support TLS"]
      ] as const
      for (const [databaseUrl, expected] of mistakes) {
        const message = yield* refusal(Node({ databaseUrl }))
        assert.include(message, expected)
        assert.notInclude(message, "hunter")
      }
    }))

  it.live("leave nothing that keeps their process alive", () =>
    Effect.gen(function*() {
      const program = `import * as Lease from "@effect-gossip/lease/Lease"
        import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
        import * as Effect from "effect/Effect"
        import * as Layer from "effect/Layer"
        const Node = Layer.provide(Lease.layer(), LeaseNode.layer({ cluster: "exit", host: "127.0.0.1" }))
        await Effect.runPromise(Effect.provide(Lease.withLease("job", Effect.void), Node))
        const closedAt = performance.now()
        process.on("exit", () => console.log(performance.now() - closedAt))`
      const env = { ...process.env, GOSSIP_DATABASE_URL: (yield* server).url }
      const { stdout } = yield* Effect.promise((signal) =>
        promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
          cwd: import.meta.dirname,
          env,
          signal
        })
      )
      assert.isBelow(Number(stdout.trim().split("\n").at(-1)), 1000)
    }))
})
