/** Starts a PostgreSQL server for a test or a benchmark. PostgreSQL must be installed on the system. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { type Duration, Effect, FileSystem, Schema } from "effect"
import * as NodeFS from "node:fs"
import { run } from "../release/run.ts"
import { freePort } from "./freePort.ts"

export class PostgresMissing extends Schema.TaggedError<PostgresMissing>()("PostgresMissing", {}) {
  override get message() {
    return "the server programs of PostgreSQL are missing: on Debian run `apt-get install postgresql`"
  }
}

const bin = NodeFS.globSync("/usr/lib/postgresql/*/bin").at(-1)

/** Whether tests that need a server are skipped. In CI they fail instead. */
export const isSkipped = bin === undefined && process.env["CI"] === undefined

/** PostgreSQL refuses to run as root. */
const isRoot = process.getuid?.() === 0
const asUser = (command: string, args: ReadonlyArray<string>): readonly [string, ReadonlyArray<string>] =>
  isRoot ? ["runuser", ["-u", "postgres", "--", command, ...args]] : [command, args]

/** Starts a server with an empty database. When the scope closes, the server stops and its data is deleted. */
export const start = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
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
  const psql = (sql: string) =>
    run(`${bin}/psql`, [url("postgres"), "--tuples-only", "--no-align", "--command", sql]).pipe(
      Effect.provide(NodeServices.layer)
    )
  /** Sends a signal to all processes of the server. */
  const signal = (name: "STOP" | "CONT") =>
    Effect.sync(() => {
      const main = NodeFS.readFileSync(`${data}/postmaster.pid`, "utf8").split("\n")[0]!
      // signal the main process first, so that it starts and removes no process meanwhile
      if (name === "STOP") process.kill(Number(main), "SIGSTOP")
      const children = NodeFS.readFileSync(`/proc/${main}/task/${main}/children`, "utf8").trim().split(" ")
      for (const pid of [...children, main]) process.kill(Number(pid), `SIG${name}`)
    })

  return {
    /** Creates an empty database, and returns its URL. */
    create: (name: string) => Effect.as(psql(`CREATE DATABASE ${name}`), url(name)),
    /** Freezes the server for some time, as a failing disk would. */
    stall: (duration: Duration.Input) =>
      Effect.acquireUseRelease(signal("STOP"), () => Effect.sleep(duration), () => signal("CONT"))
  }
}).pipe(Effect.provide(NodeServices.layer))

/** A running server. */
export type Server = Effect.Success<typeof start>
