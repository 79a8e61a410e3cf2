/** Starts a PostgreSQL server for one run of the bench. PostgreSQL must be installed on the system. */
import { Effect, FileSystem, Schema } from "effect"
import * as NodeFS from "node:fs"
import { run } from "../../../../../scripts/release/run.ts"
import { freePort } from "../freePort.ts"

export class PostgresMissing extends Schema.TaggedError<PostgresMissing>()("PostgresMissing", {}) {
  override get message() {
    return "this bench needs the server programs of PostgreSQL: on Debian run `apt-get install postgresql`"
  }
}

/** PostgreSQL refuses to run as root. */
const isRoot = process.getuid?.() === 0
const asUser = (command: string, args: ReadonlyArray<string>): readonly [string, ReadonlyArray<string>] =>
  isRoot ? ["runuser", ["-u", "postgres", "--", command, ...args]] : [command, args]

/** Starts a server with an empty database. When the scope closes, the server stops and its data is deleted. */
export const start = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const bin = NodeFS.globSync("/usr/lib/postgresql/*/bin").at(-1)
  if (bin === undefined) return yield* new PostgresMissing()
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-postgres-" })
  if (isRoot) yield* run("chown", ["postgres", folder])
  const data = `${folder}/data`
  yield* run(...asUser(`${bin}/initdb`, ["-D", data, "-U", "bench", "--auth", "trust", "--no-sync"]))
  const port = yield* freePort
  const options = `-p ${port} -h 127.0.0.1 -k ${folder} -c fsync=off`
  yield* Effect.acquireRelease(
    run(...asUser(`${bin}/pg_ctl`, ["start", "--wait", "-D", data, "-o", options, "-l", `${folder}/log`])),
    () => Effect.ignore(run(...asUser(`${bin}/pg_ctl`, ["stop", "-D", data, "-m", "immediate"])))
  )
  const url = (database: string) => `postgres://bench@127.0.0.1:${port}/${database}`
  const psql = (sql: string) => run(`${bin}/psql`, [url("postgres"), "--tuples-only", "--no-align", "--command", sql])
  /** Sends a signal to all processes of the server. */
  const signal = (name: "STOP" | "CONT") =>
    Effect.sync(() => {
      const main = NodeFS.readFileSync(`${data}/postmaster.pid`, "utf8").split("\n")[0]!
      const children = NodeFS.readFileSync(`/proc/${main}/task/${main}/children`, "utf8").trim().split(" ")
      for (const pid of [main, ...children]) process.kill(Number(pid), `SIG${name}`)
    })

  return {
    /** Creates an empty database, and returns its URL. */
    create: (name: string) => Effect.as(psql(`CREATE DATABASE ${name}`), url(name)),
    /** The number of finished transactions in a database. */
    transactions: (name: string) =>
      Effect.map(psql(`SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = '${name}'`), Number),
    /** Freezes the server for some time, as a failing disk would. */
    stall: (duration: string) =>
      Effect.acquireUseRelease(signal("STOP"), () => Effect.sleep(duration as "1 second"), () => signal("CONT"))
  }
})
