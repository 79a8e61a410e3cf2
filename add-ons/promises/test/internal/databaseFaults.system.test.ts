/** Locks in a real database that loses its table or is down. */
import { join, type JoinOptions } from "@effect-gossip/promises"
import { describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { randomBytes } from "node:crypto"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { DatabaseSync } from "node:sqlite"
import { expect, onTestFinished } from "vitest"
import * as Postgres from "../../../tests/servers/postgres.ts"
import * as Relay from "../../../tests/servers/relay.ts"
import { shareServer } from "../../../tests/servers/shareServer.ts"
import { aborted, recordLog } from "../support.ts"

const keys = randomBytes(32).toString("base64")

const startNode = async (options: JoinOptions) => {
  const node = await join({ keys, host: "127.0.0.1", port: 0, logger: recordLog().logger, ...options })
  onTestFinished(() => node.close())
  return node
}

const expectRecovery = async (databaseUrl: string, loseTable: () => unknown) => {
  const a = await startNode({ databaseUrl, leaseDuration: 2000 })
  const b = await startNode({ databaseUrl, leaseDuration: 1000 })
  await b.lock("first", () => {})
  const held = Promise.withResolvers<{ signal: AbortSignal; token: number }>()
  a.lock("import", (lease) => {
    held.resolve(lease)
    return aborted(lease.signal)
  }).catch(() => {})
  const first = await held.promise
  const second = b.lock("import", ({ token }) => ({ isAlone: first.signal.aborted, isHigher: token > first.token }))

  const lostAt = performance.now()
  await loseTable()

  expect(await second).toEqual({ isAlone: true, isHigher: true })
  expect(performance.now() - lostAt).toBeGreaterThan(2000)
  const deployed = await startNode({ databaseUrl })
  expect(await deployed.lock("import", () => "granted")).toBe("granted")
}

it("grants locks again after a table in SQLite was dropped", async () => {
  const folder = mkdtempSync(`${tmpdir()}/leases-`)
  const database = new DatabaseSync(`${folder}/shop.db`)
  onTestFinished(() => {
    database.close()
    rmSync(folder, { recursive: true })
  })
  await expectRecovery(`sqlite:${folder}/shop.db`, () => database.exec("DROP TABLE gossip_leases"))
})

describe.skipIf(Postgres.isSkipped)("PostgreSQL", () => {
  const server = shareServer(Postgres.start)
  const urlOf = (port: number, user = "bench") => `postgres://${user}@127.0.0.1:${port}/postgres`

  it.each(["DROP TABLE", "TRUNCATE"])("grants a lock after %s only when its holder has stopped", async (statement) => {
    const { port, psql } = Effect.runSync(server)
    await expectRecovery(urlOf(port), () => Effect.runPromise(psql(`${statement} gossip_leases`)))
  })

  it.live.each(["seeds", "sql"] as const)(
    "stays ready while its first lock waits (discovery %s)",
    (discovery) =>
      Effect.gen(function*() {
        const { port } = yield* server
        const closedPort = 1
        const relay = yield* Relay.start(discovery === "sql" ? port : closedPort)
        const node = yield* Effect.promise(() => startNode({ discovery, databaseUrl: urlOf(relay.port) }))
        yield* Effect.addFinalizer(() => Effect.promise(() => node.close()))
        yield* relay.leadTo(closedPort)
        yield* relay.reset

        const impatient = node.lock("import", () => {}, { signal: AbortSignal.timeout(700) })
        const patient = node.lock("import", () => "granted")
        yield* Effect.promise(() => expect(impatient).rejects.toMatchObject({ code: "Aborted" }))
        expect(node.readiness()).toEqual({ ready: true, reasons: [] })

        yield* relay.leadTo(port)
        expect(yield* Effect.promise(() => patient)).toBe("granted")
      })
  )

  it("does not wait if the server refuses the user or TLS", async () => {
    const { port } = Effect.runSync(server)
    for (const databaseUrl of [urlOf(port, "nobody"), `${urlOf(port)}?sslmode=require`]) {
      const node = await startNode({ discovery: "seeds", databaseUrl })
      const lock = node.lock("import", () => {}, { signal: AbortSignal.timeout(5000) })
      await expect(lock).rejects.toThrow("cannot connect to PostgreSQL")
    }
  })
})
