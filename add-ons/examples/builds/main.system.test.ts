import * as NodeServices from "@effect/platform-node/NodeServices"
import { PgClient } from "@effect/sql-pg"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, Redacted } from "effect"
import { FetchHttpClient, HttpClient } from "effect/http"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { startCommand } from "../../../tests/support/processes.ts"
import * as Postgres from "../../tests/servers/postgres.ts"

const withServices = Effect.provide([NodeServices.layer, FetchHttpClient.layer])
const makeFolder = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())

const startServer = Effect.fnUntraced(function*(cwd: string, variables: Record<string, string>) {
  const env = { PORT: "0", BUILD_TIME: "8 seconds", GOSSIP_LOCAL_DIRECTORY: cwd, ...variables }
  const server = yield* startCommand(process.execPath, [`${import.meta.dirname}/main.ts`], { cwd, env })
  const [, url] = yield* server.wrote(/Listening on (\S+)\s/)
  return { ...server, url }
})

it.live("a stopping process finishes its job, and another cluster takes none", () =>
  Effect.gen(function*() {
    const local = yield* makeFolder
    const startContainer = (cluster: string) =>
      Effect.flatMap(makeFolder, (cwd) => startServer(cwd, { GOSSIP_LOCAL_DIRECTORY: local, GOSSIP_CLUSTER: cluster }))

    const staging = yield* startContainer("farm-staging")
    const first = yield* startContainer("farm")
    for (const commit of "abc") yield* HttpClient.post(`${first.url}/builds/${commit}`)
    yield* first.wrote(/(compiling .*){3}/s)
    // The fourth job waits, because a process has three workers.
    yield* HttpClient.post(`${first.url}/builds/d`)
    yield* first.signal("SIGTERM")
    yield* first.ended

    const second = yield* startContainer("farm")
    yield* second.wrote(/compiling d/)
    assert.deepStrictEqual(yield* (yield* HttpClient.get(`${second.url}/builds/a`)).json, ["built a"])
    assert.notMatch(yield* second.output, /compiling [abc]/)
    assert.notInclude(yield* staging.output, "compiling")
  }).pipe(withServices))

it.live("the queue is in the private folder of the entities", () =>
  Effect.gen(function*() {
    const cwd = yield* makeFolder
    yield* startServer(cwd, {})
    const folder = Path.dirname(Fs.globSync("*/entities.sqlite", { cwd })[0]!)
    assert.deepStrictEqual(Fs.globSync("**/jobs.sqlite", { cwd }), [Path.join(folder, "jobs.sqlite")])
    assert.strictEqual(Fs.statSync(Path.join(cwd, folder)).mode & 0o777, 0o700)
  }).pipe(withServices))

it.live("a commit cannot forge a line of the log", () =>
  Effect.gen(function*() {
    const server = yield* startServer(yield* makeFolder, {})
    yield* HttpClient.post(`${server.url}/builds/a%0AERROR%1B%C2%9B`)
    const [line] = yield* server.wrote(/compiling .*(?=\n)/)
    assert.strictEqual(line, "compiling a%0AERROR%1B%C2%9B")
  }).pipe(withServices))

it.live("the cluster shop.eu runs a job with a SQLite URL", () =>
  Effect.gen(function*() {
    const env = { GOSSIP_CLUSTER: "shop.eu", GOSSIP_DATABASE_URL: "sqlite:farm.db", GOSSIP_HOST: "127.0.0.1" }
    const server = yield* startServer(yield* makeFolder, env)
    yield* HttpClient.post(`${server.url}/builds/a`)
    assert.isNotNull(yield* server.wrote(/compiling a/))
  }).pipe(withServices))

it.live.skipIf(Postgres.isSkipped)("a process starts and runs a job during a backup", () =>
  Effect.gen(function*() {
    const url = yield* (yield* Postgres.start).create("farm")
    const env = { GOSSIP_DATABASE_URL: url, GOSSIP_HOST: "127.0.0.1", BUILD_TIME: "1 hour" }
    const start = startServer(yield* makeFolder, env)
    yield* start

    const backup = Effect.gen(function*() {
      const sql = yield* PgClient.PgClient
      // pg_dump holds these locks until it ends.
      const tables = yield* sql<{ name: string }>`SELECT tablename AS name FROM pg_tables WHERE schemaname = 'public'`
      for (const { name } of tables) yield* sql`LOCK TABLE ${sql(name)} IN ACCESS SHARE MODE`
      const second = yield* start
      assert.notInclude(yield* second.output, "migrating")
      // The first process has three workers, so the second one gets a job.
      for (const commit of "abcd") yield* HttpClient.post(`${second.url}/builds/${commit}`)
      yield* second.wrote(/compiling/)
    })
    yield* PgClient.PgClient.use((sql) => sql.withTransaction(backup)).pipe(
      Effect.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
  }).pipe(withServices))
