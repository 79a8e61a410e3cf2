/** Starts a PostgreSQL server for a test or a benchmark. PostgreSQL must be installed on the system. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { type Duration, Effect, FileSystem, Schedule, Schema } from "effect"
import * as NodeFS from "node:fs"
import { run } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"

export class PostgresMissing extends Schema.TaggedError<PostgresMissing>()("PostgresMissing", {}) {
  override get message() {
    return "the server programs of PostgreSQL are missing: on Debian run `apt-get install postgresql`"
  }
}

const bin = NodeFS.globSync("/usr/lib/postgresql/*/bin").at(-1)

/** Whether tests that need a server are skipped. In CI they fail instead. */
export const isSkipped = bin === undefined && process.env["CI"] === undefined

/** PostgreSQL and PgBouncer refuse to run as root. */
export const isRoot = process.getuid?.() === 0
const asUser = (command: string, args: ReadonlyArray<string>): readonly [string, ReadonlyArray<string>] =>
  isRoot ? ["runuser", ["-u", "postgres", "--", command, ...args]] : [command, args]

/** @param fill returns the command that fills the folder of the data */
const serve = Effect.fnUntraced(
  function*(fill: (data: string) => readonly [string, ReadonlyArray<string>], fsync = false) {
    const fs = yield* FileSystem.FileSystem
    if (bin === undefined) return yield* new PostgresMissing()
    const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-postgres-" })
    if (isRoot) yield* run("chown", ["postgres", folder])
    const data = `${folder}/data`
    yield* run(...asUser(...fill(data)))
    const port = yield* freePort
    const options = `-p ${port} -h 127.0.0.1 -k ${folder} -c fsync=${fsync} -c max_connections=200`
    const control = (...args: ReadonlyArray<string>) =>
      Effect.provide(run(...asUser(`${bin}/pg_ctl`, [...args, "--wait", "-D", data])), NodeServices.layer)
    const crash = control("stop", "-m", "immediate")
    const launch = control("start", "-o", options, "-l", `${folder}/log`)
    yield* Effect.acquireRelease(launch, () => Effect.ignore(crash))
    const url = (database: string, at = port) => `postgres://bench@127.0.0.1:${at}/${database}`
    const psql = (sql: string, at = port) =>
      run(`${bin}/psql`, [url("postgres", at), "--tuples-only", "--no-align", "--command", sql]).pipe(
        Effect.provide(NodeServices.layer)
      )
    /** Sends a signal to all processes of the server. */
    const signal = (name: "STOP" | "CONT") =>
      Effect.sync(() => {
        const main = NodeFS.readFileSync(`${data}/postmaster.pid`, "utf8").split("\n")[0]!
        // signal the main process first, so that it starts and removes no process meanwhile
        if (name === "STOP") process.kill(Number(main), "SIGSTOP")
        const children = NodeFS.readFileSync(`/proc/${main}/task/${main}/children`, "utf8").trim().split(" ")
        for (const pid of [...children, main]) {
          process.kill(Number(pid), `SIG${name}`)
        }
      })

    return {
      port,
      psql,
      /** Stops the server without a checkpoint. */
      crash,
      /** Starts the server again after `crash`, with the same data and port. */
      restart: launch,
      /** Makes a standby the primary. */
      promote: control("promote"),
      /** Creates an empty database, and returns its URL. */
      create: (name: string) => Effect.as(psql(`CREATE DATABASE ${name}`), url(name)),
      /** Freezes the server for some time, as a failing disk would. */
      stall: (duration: Duration.Input) =>
        Effect.acquireUseRelease(signal("STOP"), () => Effect.sleep(duration), () => signal("CONT"))
    }
  },
  Effect.provide(NodeServices.layer)
)

const initialize = (data: string) =>
  [`${bin}/initdb`, ["-D", data, "-U", "bench", "--auth", "trust", "--no-sync"]] as const

/** Starts a server with an empty database. When the scope closes, the server stops and its data is deleted. */
export const start = serve(initialize)

/** Like {@link start}, but the server flushes each commit to the disk. */
export const startWithFsync = serve(initialize, true)

/** A running server. */
export type Server = Effect.Success<typeof start>

/** Starts a synchronous standby. From then on, the primary acknowledges a commit only when the standby has it. */
export const startStandby = Effect.fnUntraced(function*({ port, psql }: Server) {
  const source = ["-h", "127.0.0.1", "-p", String(port), "-U", "bench"]
  const standby = yield* serve((data) => [
    `${bin}/pg_basebackup`,
    [...source, "-D", data, "--write-recovery-conf", "--checkpoint=fast", "--no-sync"]
  ])
  yield* psql("ALTER SYSTEM SET synchronous_standby_names = '*'")
  yield* psql("SELECT pg_reload_conf()")
  yield* Effect.repeat(psql("SELECT sync_state FROM pg_stat_replication"), {
    until: (state) => state.trim() === "sync",
    schedule: Schedule.spaced("50 millis")
  })
  return standby
})
