/**
 * `pnpm add-ons test:ops`: repeats the faults of `pnpm test:ops` with leases and entities. These report problems of their
 * own, but `doctor` must still name only the cause. Arguments choose among the parts.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem } from "effect"
import { randomUUID } from "node:crypto"
import { globSync } from "node:fs"
import { type Application, runFaults, runParts, threeMachines } from "../../../tests/ops/faults.ts"
import { key, likeFly, makePair } from "../../../tests/ops/networks.ts"
import { ignoreShellVariables } from "../../../tests/support/shellVariables.ts"

ignoreShellVariables()

/** Effect Cluster logs the loss of its locks with a stack trace. */
const linesOfEffect = /Shard lock storage is .*(\n(?!\[).*)*/g

const wrongStore = Effect.fnUntraced(function*(application: Required<Application>) {
  const { cluster, expect, restart } = yield* threeMachines(application, 6)
  yield* restart({ env: application.makeVariables() })
  yield* expect("a wrong lease store", "WrongLeases", /c uses the lease store/)
  yield* restart()
  yield* cluster.expectRecovery("with the correct store")
})

const database = Effect.gen(function*() {
  const env = { ...key, GOSSIP_DISCOVERY: "sql", DATABASE_URL: "postgres://ops@shop.internal/postgres" }
  const { a, b, cluster, expect, publish } = yield* makePair(
    14,
    { ...env, GOSSIP_LEASE_DURATION: "30 seconds" },
    likeFly(14),
    { program: `${import.meta.dirname}/databaseNode.ts` }
  )
  const bin = globSync("/usr/lib/postgresql/*/bin").at(-1)
  if (bin === undefined && process.env["CI"] === undefined) return
  const data = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const script = `${bin}/initdb -D ${data} -U ops --no-sync; echo "host all all ::/0 trust" >${data}/pg_hba.conf
    exec ${bin}/postgres -D ${data} -h :: -k "" -c fsync=off`
  // PostgreSQL refuses to run as root
  const server = yield* a.enter(["unshare", "--map-user=1000", "--map-group=1000", "sh", "-ec", script])
  yield* Effect.timeout(server.wrote(/ready to accept connections/), "2 minutes")
  yield* publish("fdaa:14::1")
  yield* Effect.all([cluster.start("a", a), cluster.start("b", b)], { concurrency: 2 })
  yield* expect("discovery through a database", { b: "fdaa:14::2, because it has the route to the database" })
})

const program = Effect.gen(function*() {
  const stores = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped({ prefix: "ops-" })
  const application = {
    program: `${import.meta.dirname}/application.ts`,
    makeVariables: () => ({ LEASE_FILE: `${stores}/${randomUUID()}.sqlite` }),
    allowedTraces: linesOfEffect,
    lineInSplit: /c takes no shards/
  }
  yield* runFaults(application)
  yield* runParts({ wrongStore: wrongStore(application), database })
})

program.pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
