import { Discovery } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { assert, describe, expectTypeOf, it, vi } from "@effect/vitest"
import { Context, Effect, Layer, Option, Redacted } from "effect"
import { SqlClient, TransactionConnection } from "effect/sql/SqlClient"
import * as Fs from "node:fs"
import { inspect } from "node:util"
import { refusal, start, temporaryDirectory } from "../../../../../packages/node/test/nodes.ts"

const common = { host: "127.0.0.1", port: 0, leaveTimeout: 0, leaseDuration: "5 minutes" } as const
const Node = (options?: LeaseNode.Options) => LeaseNode.layer({ ...common, ...options })
const WithLeases = (options?: LeaseNode.Options) => Layer.provideMerge(Lease.layer(), Node(options))

const password = "hunter2"
/** No server listens on port 1. */
const unreachable = `postgres://shop:${password}@127.0.0.1:1/shop`

describe("a node with a database URL", () => {
  it.live("takes its members and its leases from the database, also in production", () =>
    Effect.gen(function*() {
      const file = `${yield* temporaryDirectory}/leases.db`
      const nodes = [
        yield* start(WithLeases({ databaseUrl: `sqlite:${file}` })),
        yield* start(WithLeases({ databaseUrl: Redacted.make(`file://${file}`) })),
        yield* start(WithLeases(), { NODE_ENV: "production", GOSSIP_DATABASE_URL: `sqlite://${file}\n` })
      ]
      const acquired: Array<string> = []
      for (const { context, lines, membership, readiness } of nodes) {
        assert.include(lines[0], "discovery: sql, leases: sql")
        yield* membership.awaitMembers(3)
        yield* readiness.await
        acquired.push(...yield* Context.get(context, Lease.Lease).acquire(["job"]))
      }
      assert.deepStrictEqual(acquired, ["job"])
    }))

  it.live.each([["disable", ""], ["prefer", ""], ["", ""], ["require", "?sslmode=require"]] as const)(
    "accepts PGSSLMODE if it does not demand TLS, or if the URL has its own sslmode: %s",
    ([mode, query]) =>
      Effect.gen(function*() {
        const env = { GOSSIP_DATABASE_URL: `${unreachable}${query}`, PGSSLMODE: mode }
        assert.strictEqual(yield* refusal(Node({ seeds: ["127.0.0.1:1"] }), env), "the node has started")
      })
  )

  it.live.each([
    `${unreachable}?sslMode=disable`,
    `${unreachable}?ssl=false`,
    `${unreachable}?password=sslmode=require`,
    "postgres://shop:${PASSWORD}$X@127.0.0.1:1/shop"
  ])(
    "accepts a URL that only resembles a mistake: %s",
    (url) => start(Node({ seeds: ["127.0.0.1:1"] }), { GOSSIP_DATABASE_URL: url })
  )

  it.live("finds a misplaced sslmode after a million other characters", () =>
    Effect.gen(function*() {
      const env = { GOSSIP_DATABASE_URL: `${unreachable}${"a".repeat(1_000_000)}&sslmode=require` }
      assert.include(yield* refusal(Node({ seeds: ["127.0.0.1:1"] }), env), "misplaced sslmode")
    }))

  it.live("does not take the escapes in the URL of a file for a variable", () =>
    Effect.gen(function*() {
      const { lines } = yield* start(
        WithLeases({ databaseUrl: `sqlite:${yield* temporaryDirectory}/soci%C3%A9t%C3%A9.db\n` })
      )
      assert.include(lines[0], "leases: sql")
    }))

  it.live("does not give its client to the application", () =>
    Effect.gen(function*() {
      const { context } = yield* start(Node({ databaseUrl: `sqlite:${yield* temporaryDirectory}/leases.db` }))
      assert.isTrue(Option.isNone(Context.getOption(context, SqlClient)))
    }))

  it.live("keeps its seeds or its provided discovery, and needs no server without leases", () =>
    Effect.gen(function*() {
      const env = { GOSSIP_DATABASE_URL: unreachable }
      const withSeeds = yield* start(Node({ seeds: ["127.0.0.1:1"] }), env)
      assert.include(withSeeds.lines.join(), "discovery: seeds, leases: sql")
      const withDiscovery = yield* start(Layer.provide(Node(), Discovery.layerAddresses([])), env)
      assert.include(withDiscovery.lines.join(), "discovery: custom, leases: sql")
    }))

  it.live("does not start if its discovery or its leases need a server that is down", () =>
    Effect.gen(function*() {
      const expected = "cannot connect to PostgreSQL at 127.0.0.1:1: connect ECONNREFUSED"
      assert.include(yield* refusal(Node({ databaseUrl: unreachable })), expected)
      assert.include(yield* refusal(WithLeases({ databaseUrl: unreachable, seeds: ["127.0.0.1:1"] })), expected)
    }))

  it.live("warns about an overridden variable without showing either URL", () =>
    Effect.gen(function*() {
      const Own = Node({ databaseUrl: unreachable, discovery: "seeds" })
      const { lines } = yield* start(Own, { GOSSIP_DATABASE_URL: `${unreachable}2` })
      assert.include(lines[0], "the variable GOSSIP_DATABASE_URL has no effect")
      assert.notInclude(lines.join(), password)
    }))

  it.live("refuses SQLite if other machines can reach the node", () =>
    Effect.gen(function*() {
      const databaseUrl = `sqlite:${yield* temporaryDirectory}/leases.db`
      const message = yield* refusal(Node({ databaseUrl, host: "0.0.0.0", advertise: "192.0.2.1" }))
      assert.include(message, "databaseUrl: the URL uses SQLite")
    }))

  it.live("refuses a provided store or client", () =>
    Effect.gen(function*() {
      const Own = Node({ databaseUrl: unreachable })
      assert.match(yield* refusal(Layer.provide(Own, LeaseStore.layerMemory)), /databaseUrl: a layer provides .*Store/)
      const Client = SqliteClient.layer({ filename: ":memory:" })
      assert.include(yield* refusal(Layer.provide(Own, Client)), "databaseUrl: a layer provides a SqlClient")
    }))

  it("requires a SqlClient only if the URL may be missing", () => {
    const requirementsOf = <A, E, R>(_: Layer.Layer<A, E, R>) => expectTypeOf<R>()
    const optional = process.env["DATABASE_URL"]
    requirementsOf(LeaseNode.layer({ databaseUrl: optional })).toBeNever()
    requirementsOf(LeaseNode.layer({ databaseUrl: unreachable, discovery: "sql" })).toBeNever()
    requirementsOf(LeaseNode.layer({ databaseUrl: Redacted.make(unreachable), leaseStore: "sql" })).toBeNever()
    requirementsOf(LeaseNode.layer({ databaseUrl: optional, discovery: "sql" })).toEqualTypeOf<SqlClient>()
  })

  it.live("names the install command if the driver is missing", () =>
    Effect.gen(function*() {
      vi.doMock("@effect/sql-pg/PgClient", () => Promise.reject(new Error("Cannot find package")))
      yield* Effect.addFinalizer(() => Effect.sync(() => vi.doUnmock("@effect/sql-pg/PgClient")))
      const manifest = JSON.parse(Fs.readFileSync(new URL("../../../package.json", import.meta.url), "utf8"))
      const message = yield* refusal(Node({ databaseUrl: unreachable, discovery: "seeds" }))
      assert.include(message, `Run \`npm install @effect/sql-pg@${manifest.peerDependencies["@effect/sql-pg"]}\``)
    }))
})

describe("a schema in the URL", () => {
  it.live("is also refused in the option databaseUrl", () =>
    Effect.gen(function*() {
      const databaseUrl = Redacted.make(`${unreachable}?schema=staging`)
      assert.include(yield* refusal(Node({ databaseUrl, discovery: "seeds" })), "ignores the parameter schema")
    }))

  it.live.each([
    "schema=public",
    "schema=",
    "schema_cache_path=db",
    "schema=staging&options=-csearch_path%3Dstaging",
    "currentSchema=staging&options=-cjit%3Doff%20-c%20search_path%3Dstaging,public"
  ])(
    "is accepted if it misleads nobody: %s",
    (query) => start(Node({ databaseUrl: `${unreachable}?${query}`, discovery: "seeds" }))
  )
})

describe("a mistake around the URL fails the start, and the error hides the password", () => {
  const withUrl = (url: string) => ({ GOSSIP_DATABASE_URL: url })
  const mistakes: ReadonlyArray<readonly [Record<string, string>, string]> = [
    [withUrl(""), "GOSSIP_DATABASE_URL is empty"],
    [withUrl(password), "expected a URL such as postgres://"],
    [withUrl(`mysql://shop:${password}@db/shop`), "expected a URL such as postgres://"],
    [withUrl(`postgres://shop:${password}@db:port/shop`), "the URL is malformed"],
    [withUrl(`postgres://shop:${password}#x@db/shop`), "the URL is malformed"],
    [withUrl(`postgres://shop:a@${password}/b@db/shop`), "the URL is malformed"],
    [withUrl(`postgres://shop:${password}%@db/shop`), "Invalid percent-encoding in URL password"],
    [withUrl(`${unreachable}?sslmode=no-verify`), `Unrecognized sslmode in URL: "no-verify"`],
    [withUrl(`${unreachable}?ssl=true`), "ignores the parameter ssl, and would connect without TLS"],
    [withUrl(`${unreachable}?SSL=true`), "ignores the parameter SSL"],
    [withUrl(`${unreachable}?a=1?ssl=true`), "ignores the parameter ssl"],
    [withUrl(`${unreachable}?sslMode=require`), "misspelled or misplaced sslmode"],
    [withUrl(`${unreachable}?ssl-mode=REQUIRED`), "misspelled or misplaced sslmode"],
    [withUrl(`${unreachable}?a=1?sslmode=require`), "misspelled or misplaced sslmode"],
    [withUrl(`${unreachable}?a=1&amp;sslmode=require`), "misspelled or misplaced sslmode"],
    [withUrl(`${unreachable}?a=1;sslmode=require`), "misspelled or misplaced sslmode"],
    [withUrl(`${unreachable}&sslmode=require`), "misspelled or misplaced sslmode"],
    [withUrl("${DATABASE_URL}"), "GOSSIP_DATABASE_URL is a reference that nothing has expanded"],
    [withUrl("sqlite:~/leases.db"), "the path begins with ~"],
    [withUrl("sqlite:/dev/null/leases.db # shared"), "the path ends with a comment"],
    [{ ...withUrl(unreachable), PGSSLMODE: "require" }, "ignores the variable PGSSLMODE=require"],
    [{ ...withUrl(unreachable), PGSSLMODE: "verify-full" }, "ignores the variable PGSSLMODE=verify-full"],
    [withUrl(`${unreachable}?schema=staging`), "its own database or its own cluster name"],
    [withUrl(`${unreachable}?currentSchema=staging`), "ignores the parameter currentSchema"],
    [withUrl(`${unreachable}?search_path=staging,public`), "ignores the parameter search_path"],
    [withUrl(`${unreachable}?Search%20Path=staging`), "ignores the parameter Search Path"],
    [withUrl(`${unreachable}?schema_search_path=staging`), "ignores the parameter schema_search_path"],
    [withUrl(`${unreachable}?schema=public&schema=staging`), "ignores the parameter schema"],
    [withUrl(`${unreachable}?schema=staging;password=${password}`), "ignores the parameter schema"],
    [withUrl(`${unreachable}?schema=staging&options=-csearch_path%3Dshop`), "ignores the parameter schema"],
    [withUrl(`${unreachable}?schema=a&options=-csearch_path%3Da&options=-cjit%3Doff`), "ignores the parameter schema"],
    [withUrl(`postgresql://localhost:1/shop?user=shop&password=${password}`), "ECONNREFUSED"],
    [withUrl(`postgres://shop:${password}@/shop`), "For a Unix socket, write"],
    [withUrl(`postgres://shop:a@/${password}?host=b@db/shop`), "the URL is malformed"],
    [withUrl(`postgres://shop@/shop?host=/dev/null;password=${password}`), "the URL is malformed"],
    [withUrl(`postgres://shop:${password}@/shop?host=/dev/null`), "cannot connect to PostgreSQL at /dev/null"],
    [withUrl(`${unreachable}?sslrootcert=/dev/null`), "Add sslmode=require"],
    [withUrl(`${unreachable}?sslmode=require&sslrootcert=/dev/null;password=${password}`), "cannot read the file"],
    [withUrl("sqlite::memory:"), "cannot share a database in memory"],
    // Windows takes `leases.db` for a file server, so only the advice is the same on all systems
    [withUrl("sqlite://leases.db"), "Name a file"],
    [withUrl("sqlite:/dev/null/leases.db"), "Name a file in an existing folder"],
    [{ ...withUrl(unreachable), GOSSIP_LEASE_STORE: "kubernetes" }, "(GOSSIP_LEASE_STORE) is kubernetes"],
    [{ ...withUrl(unreachable), GOSSIP_DISCOVERY: "kubernetes" }, "(GOSSIP_DISCOVERY) is kubernetes"],
    [{ ...withUrl(unreachable), GOSSIP_DISCOVERY: "local" }, "(GOSSIP_DISCOVERY) is local"],
    [{ GOSSIP_LEASE_STORE: unreachable }, `GOSSIP_LEASE_STORE is "postgres://<redacted>@127.0.0.1:1/shop"`]
  ]
  it.live("hides the password of a URL that is passed to another option", () =>
    Effect.gen(function*() {
      const error = yield* Effect.flip(start(Node({ seeds: [unreachable] }), {}))
      assert.include(error.message, "postgres://<redacted>@")
      assert.notInclude(inspect(error, { depth: null }), password)
    }))

  for (const [env, expected] of mistakes) {
    it.live(JSON.stringify(env), () =>
      Effect.gen(function*() {
        const error = yield* Effect.flip(start(Node(), env))
        assert.include(error.message, expected)
        assert.notInclude(inspect(error, { depth: null }), password)
      }))
  }
})

describe("a lease store that opens inside a transaction of the application", () => {
  // Under tsx in a CommonJS project, the node's client can have the same number as that of the application. This
  // context has a transaction for each number, and any statement in such a transaction dies.
  const transactions = Context.mergeAll(
    ...Array.from({ length: 1000 }, (_, id) => Context.make(TransactionConnection(id), [{} as never, 0]))
  )
  const openLeases = Effect.fnUntraced(function*(options?: LeaseNode.Options) {
    const { context } = yield* start(Node(options))
    return yield* Effect.provideContext(Layer.build(Lease.layer()), Context.merge(context, transactions))
  })

  it.live("uses its own connection to the file of a local cluster", () =>
    Effect.gen(function*() {
      assert.isEmpty(yield* Context.get(yield* openLeases(), Lease.Lease).held)
    }))

  it.live("checks its own connection to PostgreSQL", () =>
    Effect.gen(function*() {
      const error = yield* Effect.flip(openLeases({ databaseUrl: unreachable, seeds: ["127.0.0.1:1"] }))
      assert.include(error.message, "cannot connect to PostgreSQL")
    }))
})
