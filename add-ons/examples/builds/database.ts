/** The queue's SQL client. The node does not share its own, so this one follows the same settings. */
import { LocalMachine, slug } from "@effect-gossip/core/AddOn"
import { PgClient } from "@effect/sql-pg"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { Config, Effect, Layer, Option, Redacted } from "effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { SqlError } from "effect/sql/SqlError"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"

type Client = Layer.Layer<SqlClient, SqlError>

/** The private folder of the entities. A deployed node refuses to create them where a new container would lose them. */
const inDataFolder = Effect.gen(function*() {
  const { folders } = yield* LocalMachine
  if (folders === undefined) return yield* Effect.die("the queue needs GOSSIP_DATABASE_URL, or the discovery local")
  return SqliteClient.layer({ filename: join(yield* folders.data, "jobs.sqlite") })
})

/** A separate file, because SQLite blocks the whole process while one of its clients waits for the other. */
const besideFile = (url: string, cluster: string): Client => {
  const file = fileURLToPath(new URL(url.replace(/^sqlite:/i, "file:"), pathToFileURL("./")))
  return SqliteClient.layer({ filename: `${file}.jobs-${slug(cluster)}` })
}

const beforeEmptyHost = /^\w+:\/\/([^/?#]*@)?(?=(:\d+)?[/?])/

/** The driver reads neither an empty host, as in `postgres://farm@/farm?host=/run`, nor the whole path of a socket. */
const inPostgres = (text: string): Client => {
  const { href, searchParams } = new URL(text.replace(beforeEmptyHost, "$&localhost"))
  const host = searchParams.get("host") ?? (beforeEmptyHost.test(text) ? searchParams.get("unix_sock") : null)
  const isSocketFile = host?.includes("/.s.PGSQL.") === true
  return PgClient.layer({ url: Redacted.make(href), path: isSocketFile ? host : undefined })
}

export const layerDatabase = (cluster: string) =>
  Layer.unwrap(Effect.gen(function*() {
    const setting = yield* Config.option(Config.Redacted("GOSSIP_DATABASE_URL"))
    if (Option.isNone(setting)) return yield* inDataFolder
    const url = Redacted.value(setting.value).trim()
    return /^(sqlite|file):/i.test(url) ? besideFile(url, cluster) : inPostgres(url)
  }))
