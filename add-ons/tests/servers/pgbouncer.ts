/** Starts PgBouncer in front of a server of `postgres.ts`. On Debian, `apt-get install pgbouncer` installs it. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem, Schedule } from "effect"
import * as NodeFS from "node:fs"
import { run, startCommand } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import * as Postgres from "./postgres.ts"

const program = ["/usr/sbin/pgbouncer", "/usr/bin/pgbouncer"].find((path) => NodeFS.existsSync(path))

/** Whether tests that need PgBouncer are skipped. In CI they fail instead. */
export const isSkipped = Postgres.isSkipped || (program === undefined && process.env["CI"] === undefined)

/** Settings of PgBouncer, such as `pool_mode`. */
export type Settings = Readonly<Record<string, string | number>>

/** Starts a pooler for all databases of the server. It stops when the scope closes. */
export const start = Effect.fnUntraced(function*(server: Postgres.Server, settings: Settings) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-pgbouncer-" })
  const file = `${folder}/pgbouncer.ini`
  const port = yield* freePort
  const write = (settings: Settings) =>
    fs.writeFileString(
      file,
      [
        "[databases]",
        `* = host=127.0.0.1 port=${server.port} user=bench`,
        "[pgbouncer]",
        "listen_addr = 127.0.0.1",
        `listen_port = ${port}`,
        "unix_socket_dir =",
        "auth_type = any",
        ...Object.entries(settings).map(([name, value]) => `${name} = ${value}`),
        ""
      ].join("\n")
    )
  yield* write(settings)
  if (Postgres.isRoot) yield* run("chown", ["-R", "postgres", folder])
  const user = Postgres.isRoot ? ["--user", "postgres"] : []
  const pooler = yield* startCommand(program ?? "pgbouncer", [...user, "--quiet", file])
  yield* Effect.retry(server.psql("SELECT 1", port), { times: 200, schedule: Schedule.spaced("50 millis") })
  return {
    port,
    /** Replaces the settings, and keeps the connections. */
    reload: (settings: Settings) => Effect.andThen(write(settings), pooler.signal("SIGHUP"))
  }
}, Effect.provide(NodeServices.layer))
