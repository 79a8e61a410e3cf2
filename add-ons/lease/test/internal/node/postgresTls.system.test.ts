import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import * as Tls from "node:tls"
import { refusal } from "../../../../../packages/node/test/nodes.ts"
import { root, run } from "../../../../../tests/support/processes.ts"
import { makeAuthority } from "../../../../../tests/support/servers/certificates.ts"
import * as Postgres from "../../../../tests/servers/postgres.ts"
import { shareServer } from "../../../../tests/servers/shareServer.ts"

const user = "shop:hunter2"
const started = "the node has started"

/**
 * Starts a server whose certificate names only `localhost`. The database `mutual` needs a client certificate. A second
 * socket is in a folder that is named as in Cloud SQL.
 */
const startServer = Effect.gen(function*() {
  const { crash, port, psql, restart } = yield* Postgres.start
  const authority = yield* makeAuthority
  const own = authority.issue("localhost")
  const data = (yield* psql("SHOW data_directory")).trim()
  const { gid, uid } = Fs.statSync(data)
  for (const [name, file] of Object.entries({ "server.crt": own.cert, "server.key": own.key, "root.crt": own.ca })) {
    Fs.writeFileSync(`${data}/${name}`, Fs.readFileSync(file), { mode: 0o600 })
    Fs.chownSync(`${data}/${name}`, uid, gid)
  }
  yield* psql("CREATE USER shop PASSWORD 'hunter2'")
  for (const name of ["shop", "encrypted", "mutual"]) yield* psql(`CREATE DATABASE ${name} OWNER shop`)
  Fs.appendFileSync(`${data}/postgresql.conf`, "ssl = on\nssl_ca_file = 'root.crt'\n")
  const rules = [
    "local shop shop scram-sha-256",
    "host shop shop 127.0.0.1/32 scram-sha-256",
    "hostssl encrypted shop 127.0.0.1/32 scram-sha-256",
    "hostssl mutual shop 127.0.0.1/32 scram-sha-256 clientcert=verify-ca"
  ]
  Fs.writeFileSync(`${data}/pg_hba.conf`, rules.join("\n"))
  yield* Effect.andThen(crash, restart)
  const folder = Path.join(Path.dirname(data), "shop:europe-west1:db")
  Fs.mkdirSync(folder)
  Fs.symlinkSync(Path.join(Path.dirname(data), `.s.PGSQL.${port}`), `${folder}/.s.PGSQL.5432`)
  const client = authority.issue("client")
  const other = (yield* makeAuthority).issue("other")
  // `cat` joins two files like this if the first one lacks its final newline.
  const joinedCa = `${own.ca}.joined`
  Fs.writeFileSync(joinedCa, Fs.readFileSync(other.ca, "utf8").trim() + Fs.readFileSync(own.ca, "utf8"))
  return {
    port,
    folder,
    joinedCa,
    ca: own.ca,
    cert: client.cert,
    key: client.key,
    otherCa: other.ca,
    otherKey: other.key
  }
})

describe.skipIf(Postgres.isSkipped)("the URL of a PostgreSQL database", { timeout: 60_000 }, () => {
  const server = shareServer(startServer)

  /** Starts a node, after replacing each `<name>` in the URL by that property of the server. */
  const connect = Effect.fnUntraced(function*(template: string) {
    const facts = yield* server
    const values: Record<string, unknown> = { ...facts, encodedFolder: encodeURIComponent(facts.folder) }
    const url = template.replace(/<(\w+)>/g, (_, name) => String(values[name]))
    const Node = LeaseNode.layer({ host: "127.0.0.1", leaveTimeout: 0, socket: false })
    const message = yield* refusal(Node, { GOSSIP_DATABASE_URL: url })
    assert.notInclude(message, "hunter2")
    return message
  }, Effect.scoped)

  const byName = `postgres://${user}@localhost:<port>`
  const byAddress = `postgres://${user}@127.0.0.1:<port>`
  const mutual = `${byAddress}/mutual?sslmode=verify-ca&sslrootcert=<ca>`
  const modes = ["allow", "prefer", "require", "verify-ca", "verify-full"]
  const wrongHost = "does not match certificate"
  const wrongAuthority = "name its file in sslrootcert"

  const cases: ReadonlyArray<readonly [string, string]> = [
    ...modes.flatMap((mode) =>
      [
        [`${byName}/encrypted?sslmode=${mode}&sslrootcert=<ca>`, started],
        [`${byAddress}/encrypted?sslmode=${mode}&sslrootcert=<ca>`, mode === "verify-ca" ? started : wrongHost],
        [`${byName}/encrypted?sslmode=${mode}&sslrootcert=<otherCa>`, wrongAuthority],
        [`${byName}/encrypted?sslmode=${mode}`, wrongAuthority]
      ] as const
    ),
    [`${byName}/encrypted?sslmode=verify-full&sslrootcert=<joinedCa>`, started],
    [`${byName}/shop?sslmode=disable&sslrootcert=/missing`, started],
    [`${byName}/encrypted?sslmode=disable&sslrootcert=<ca>`, "no encryption"],
    [`${byName}/encrypted?sslmode=verify-full&sslrootcert=system`, wrongAuthority],
    [`${byAddress}/encrypted?sslmode=verify-ca&sslmode=verify-full&sslrootcert=<ca>`, wrongHost],
    [`${byName}/encrypted?sslmode=require&sslrootcert=/missing`, "the parameter sslrootcert (ENOENT)"],
    [`${byName}/encrypted?sslmode=require&sslrootcert=<key>`, "the file has no certificate"],
    [`${byName}/encrypted?sslmode=require&sslrootcert=<ca>&sslcert=/of/prisma`, started],
    [`${mutual}&sslcert=<cert>&sslkey=<key>`, started],
    [mutual, "requires a valid client certificate"],
    [`${mutual}&sslcert=<cert>&sslkey=<otherKey>`, "a certificate and its unencrypted key"],
    [`${mutual}&sslcert=<cert>&sslkey=<cert>`, "a certificate and its unencrypted key"],
    [`postgres://${user}@/shop?host=<folder>`, started],
    [`postgresql://${user}@/shop?sslmode=disable&host=<encodedFolder>`, started],
    [`postgresql://${user}@localhost/shop?host=<folder>/`, started],
    [`postgres://${user}@:5432/shop?host=<folder>`, started],
    [`postgres://${user}@<encodedFolder>/shop`, started],
    [`postgres://${user}@/shop?unix_sock=<folder>/.s.PGSQL.5432`, started],
    [`postgres://${user}@/shop?host=<folder>/.s.PGSQL.5432`, started],
    ["postgres:///shop?host=<folder>&user=shop&password=hunter2", started],
    [`postgres://${user}x@/shop?host=<folder>`, "password authentication failed"],
    [`postgres://${user}@/shop?host=<folder>&sslmode=require`, "The server does not support TLS"]
  ]
  it.live.each(cases)(
    "%s: %s",
    ([url, expected]) => Effect.map(connect(url), (message) => assert.include(message, expected))
  )

  it.live("checks the host with verify-ca if the whole process trusts the authority", () =>
    Effect.gen(function*() {
      const defaults = Tls.getCACertificates("default")
      Tls.setDefaultCACertificates([...defaults, Fs.readFileSync((yield* server).ca, "utf8")])
      yield* Effect.addFinalizer(() => Effect.sync(() => Tls.setDefaultCACertificates(defaults)))
      for (const query of ["", "&sslrootcert=system", "&sslrootcert=<ca>", "&sslcert=<cert>&sslkey=<key>"]) {
        assert.include(yield* connect(`${byAddress}/encrypted?sslmode=verify-ca${query}`), wrongHost)
        assert.include(yield* connect(`${byName}/encrypted?sslmode=verify-ca${query}`), started)
      }
    }))

  it.live("checks the host with verify-ca if the process trusts the authority through the store of OpenSSL", () =>
    Effect.gen(function*() {
      const { ca, port } = yield* server
      const start = (host: string) =>
        run(process.execPath, ["--use-openssl-ca", `${root}/add-ons/tests/containers/program.ts`, "none"], {
          env: {
            SSL_CERT_FILE: ca,
            GOSSIP_DATABASE_URL: `postgres://${user}@${host}:${port}/encrypted?sslmode=verify-ca&sslrootcert=${ca}`
          }
        })
      assert.include(yield* start("localhost"), "result: 0")
      assert.include(yield* start("127.0.0.1"), wrongHost)
    }).pipe(Effect.provide(NodeServices.layer)))
})
