/** Tries each dynamic import of the add-ons. `tests/consumer/dynamicImports.ts` explains why they can fail. */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import { once } from "node:events"
import * as Https from "node:https"
import type { AddressInfo } from "node:net"
import * as Path from "node:path"
import { text } from "node:stream/consumers"
import { checkAllKnown, runInCommonJs } from "../../../tests/consumer/dynamicImports.ts"
import { shell, write } from "../../../tests/consumer/steps.ts"
import { read } from "../../../tests/support/layout.ts"
import { makeAuthority } from "../../../tests/support/servers/certificates.ts"

const imports = [
  "@effect/sql-sqlite-node/SqliteClient",
  "@effect/sql-pg/PgClient",
  "effect/Redacted",
  "../../KubernetesLeaseStore.ts",
  "@effect/platform-node/NodeHttpClient",
  "@effect/platform-node/NodeFileSystem"
]

const program = `import { Gossip } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Console, Effect } from "effect"

const Main = Gossip.provideNode(Lease.layer(), LeaseNode.layer({ cluster: "commonjs" }))
Lease.withLease("report", Console.log("holds the lease")).pipe(Effect.provide(Main), Effect.runPromise)
`

interface LeaseObject {
  readonly metadata: { readonly name: string }
}

/** Returns a function that answers like the API of Kubernetes. It checks no versions, so it suits only one client. */
const makeLeaseApi = () => {
  const objects = new Map<string, LeaseObject>()
  let version = 0
  const store = ({ metadata }: LeaseObject) => {
    version++
    const stored = { metadata: { ...metadata, uid: metadata.name, resourceVersion: `${version}` } }
    objects.set(metadata.name, stored)
    return stored
  }

  return (method: string, url: URL, body: string): { readonly status: number; readonly json: object } => {
    if (url.pathname.endsWith("/leases")) {
      if (method === "GET") return { status: 200, json: { items: [...objects.values()] } }
      return { status: 201, json: url.searchParams.has("dryRun") ? {} : store(JSON.parse(body)) }
    }
    const name = Path.posix.basename(url.pathname)
    const found = objects.get(name)
    if (found === undefined) return { status: 404, json: { kind: "Status", message: "not found" } }
    if (method === "DELETE") objects.delete(name)
    return { status: 200, json: method === "PUT" ? store(JSON.parse(body)) : found }
  }
}

/** Starts a server with that API, and returns the variables with which a node uses it. */
const startKubernetes = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const files = (yield* makeAuthority).issue("localhost")
  const account = yield* fs.makeTempDirectoryScoped()
  yield* fs.copyFile(files.ca, Path.join(account, "ca.crt"))
  yield* write(account, "namespace", "shop")
  yield* write(account, "token", "secret")

  const answer = makeLeaseApi()
  const credentials = { cert: yield* fs.readFileString(files.cert), key: yield* fs.readFileString(files.key) }
  const server = Https.createServer(credentials, async (request, response) => {
    if (request.headers.authorization !== "Bearer secret") {
      response.writeHead(401).end()
      return
    }
    const { json, status } = answer(request.method!, new URL(request.url!, "https://localhost"), await text(request))
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json))
  })
  yield* Effect.addFinalizer(() => Effect.sync(() => server.close()))
  yield* Effect.promise(() => once(server.listen(0, "127.0.0.1"), "listening"))
  return {
    GOSSIP_DISCOVERY: "kubernetes",
    GOSSIP_HOST: "127.0.0.1",
    GOSSIP_LEASE_STORE: "kubernetes",
    GOSSIP_SERVICE_ACCOUNT_DIRECTORY: account,
    KUBERNETES_SERVICE_HOST: "localhost",
    KUBERNETES_SERVICE_PORT: `${(server.address() as AddressInfo).port}`
  }
})

/** Installs the driver for PostgreSQL in `project`, and takes a lease from SQLite, PostgreSQL and Kubernetes. */
export const check = Effect.fnUntraced(function*(project: string, databaseUrl: string) {
  checkAllKnown("add-ons/*/src/**/*.ts", imports)

  const { peerDependencies } = JSON.parse(read("add-ons/lease/package.json"))
  yield* shell(project, `npm install "@effect/sql-pg@${peerDependencies["@effect/sql-pg"]}"`)
  for (const env of [{}, { GOSSIP_DATABASE_URL: databaseUrl, GOSSIP_HOST: "127.0.0.1" }, yield* startKubernetes]) {
    Assert.match(yield* runInCommonJs(project, program, env), /holds the lease/)
  }
}, Effect.scoped)
