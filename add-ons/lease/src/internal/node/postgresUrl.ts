/**
 * Parses the URL of a PostgreSQL database, and refuses settings that the driver would silently ignore.
 *
 * The URL contains a password, so no message of this module quotes the URL.
 */
import { Variables } from "@effect-gossip/core/AddOn"
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Config from "effect/Config"
import * as Effect from "effect/Effect"
import { invalid } from "./invalidOption.ts"

const option = "databaseUrl"

/** The parameters with which the URLs of other drivers ask for TLS. Without `sslmode`, they have no effect. */
const ignoredTlsParameters = ["ssl", "sslrootcert", "sslcert", "sslkey"]

/** The values of `PGSSLMODE` that permit a connection without TLS. The empty string stands for an unset variable. */
const modesWithoutTls = ["", "disable", "allow", "prefer"]

/** Returns the letters of a parameter's name, so that `sslMode` and `ssl_mode` both give `sslmode`. */
const lettersOf = (name: string): string => name.toLowerCase().replace(/[^a-z]/g, "")

/**
 * Returns everything after the host that looks like a parameter, also if a wrong separator hides it from the driver, as
 * in `/shop&sslmode=require` or `?a=1?sslmode=require`. It skips the password, which may contain any text.
 */
const apparentParameters = ({ hash, pathname, searchParams }: URL): ReadonlyArray<readonly [string, string]> => {
  const parameters = [...searchParams].filter(([name]) => name !== "password").map((pair) => pair.join("="))
  const text = [pathname, ...parameters, hash].join("&")
  return [...text.matchAll(/(?<![\w-])([\w-]+)\s*=\s*["']?([\w-]*)/g)].map(([, name, value]) => [name!, value!])
}

/** Fails if the user asks for TLS in a way that the driver ignores. Only `sslmode` in the URL turns TLS on. */
const checkTls = Effect.fnUntraced(function*(url: URL) {
  if (url.searchParams.has("sslmode")) return
  const refuse = (setting: string, advice = "Add sslmode=require to the URL") =>
    invalid(option, `the driver ignores ${setting}, and would connect without TLS. ${advice}`)

  for (const [name, value] of apparentParameters(url)) {
    const letters = lettersOf(name)
    if (letters === "sslmode" && !modesWithoutTls.includes(value.toLowerCase())) {
      const advice = "Write sslmode in lower case, with ? before the first parameter and & before each other one"
      return yield* refuse("a misspelled or misplaced sslmode", advice)
    }
    const asksForTls = ignoredTlsParameters.includes(letters) && !/^(false|0|no|off)$/i.test(value)
    if (asksForTls) return yield* refuse(`the parameter ${name}`)
  }
  const mode = yield* Variables.read(Config.withDefault(Config.String("PGSSLMODE"), ""))
  if (!modesWithoutTls.includes(mode.toLowerCase())) return yield* refuse(`the variable PGSSLMODE=${mode}`)
})

/**
 * Whether the URLs of other drivers choose a schema with this parameter. Examples are `schema` (Prisma),
 * `currentSchema` (JDBC), `search_path` (pgx) and `schema_search_path` (Rails). `@effect/sql-pg` ignores all of them.
 */
const isSchemaParameter = (name: string): boolean =>
  /^((current|default|db)?schema(s|name)?|(schema)?searchpath)$/.test(lettersOf(name))

/** Returns the schema in which a search path creates tables. For example, `"staging", public` gives `staging`. */
const firstSchemaOf = (searchPath: string): string => searchPath.split(",")[0]!.replaceAll("\"", "").trim()

/** Returns the schema that the driver asks for. Only `options` changes it, as in `options=-csearch_path%3Dstaging`. */
const schemaOfDriver = (parameters: URLSearchParams): string => {
  // If `options` or a setting in it is repeated, the last one counts.
  const options = parameters.getAll("options").at(-1) ?? ""
  const settings = [...options.matchAll(/(?:^|\s)(?:-c\s*|--)search[_-]path=(\S*)/gi)]
  return firstSchemaOf(settings.at(-1)?.[1] ?? "public")
}

/**
 * Fails if the URL names a schema that the driver would not use. Otherwise, `?schema=staging` and `?schema=production`
 * would share one table of leases, and staging could hold the job of production.
 */
const checkSchema = Effect.fnUntraced(function*(parameters: URLSearchParams) {
  const harmlessSchemas = ["", "public", schemaOfDriver(parameters)]
  for (const [name, value] of parameters) {
    if (!isSchemaParameter(name) || harmlessSchemas.includes(firstSchemaOf(value))) continue
    return yield* invalid(
      option,
      `the driver ignores the parameter ${name}, so environments with different schemas would share their leases. `
        + "Remove the parameter, and give each environment its own database or its own cluster name (GOSSIP_CLUSTER). "
        + "On a direct connection, you can instead add options=-csearch_path%3DNAME with the name of that schema. "
        + "Do not use this behind PgBouncer, which refuses or drops the parameter options"
    )
  }
})

/** Matches the part before an empty host, as in `postgres://app:secret@/shop`. `psql` accepts this, but `URL` does not. */
const beforeEmptyHost = /^\w+:\/\/(?:[^/?#]*@)?(?=(?::\d+)?[/?])/

/** Matches the path of a server's socket, and captures its folder and its port. */
const socketFile = /^(\/.*)\/\.s\.PGSQL\.(\d+)$/

/**
 * Parses a URL, and turns the forms that name a Unix socket into the one that the driver reads: the folder of the socket
 * in the parameter `host`. Cloud SQL also documents the parameter `unix_sock`, with the path of the socket itself.
 */
const parseWithSocket = (text: string): URL | null => {
  const url = URL.parse(text.replace(beforeEmptyHost, "$&localhost"))
  if (url === null) return null
  const hasEmptyHost = beforeEmptyHost.test(text)
  const host = url.searchParams.getAll("host").at(-1) ?? (hasEmptyHost ? url.searchParams.get("unix_sock") : null)
  if (host === null) return URL.parse(text)
  const [, folder = host, port] = socketFile.exec(host) ?? []
  // Append to the text, because `searchParams.set` would escape the other parameters, and so hide a stray `@`.
  url.search += `&host=${encodeURIComponent(folder)}`
  if (port !== undefined) url.search += `&port=${port}`
  return url
}

/**
 * Whether a connection error could show a part of the password as the host. An `@` after the host usually means that
 * the password has an unescaped character. For example, the host of `postgres://app:p@ss/word@db/shop` is `ss`. A wrong
 * separator has the same effect, as in `?host=db;password=secret`.
 */
const mayExposePassword = ({ hash, pathname, search, searchParams }: URL): boolean =>
  `${pathname}${search}${hash}`.includes("@") || searchParams.getAll("host").some((host) => host.includes("password="))

/** Returns the URL for the driver. If a parameter is repeated, the last one counts. */
export const parsePostgresUrl = Effect.fnUntraced(
  function*(text: string): Effect.fn.Return<URL, GossipError<InvalidOption> | Config.ConfigError> {
    const url = parseWithSocket(text)
    if (url === null || mayExposePassword(url)) {
      return yield* invalid(
        option,
        "the URL is malformed. Check its host and port, and percent-encode special characters in the user and the "
          + "password, for example @ as %40, / as %2F, ? as %3F and # as %23. "
          + "For a Unix socket, write postgres://USER:PASSWORD@/DATABASE?host=/FOLDER"
      )
    }
    yield* checkTls(url)
    yield* checkSchema(url.searchParams)
    return url
  }
)
