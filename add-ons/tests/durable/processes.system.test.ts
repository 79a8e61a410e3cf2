/** Durable entities in real processes. The tests of one database share a cluster, and its followers. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { describe, it } from "@effect/vitest"
import { Effect, FileSystem, type Scope } from "effect"
import * as Postgres from "../servers/postgres.ts"
import { shareServer } from "../servers/shareServer.ts"
import * as Cluster from "./cluster.ts"

type Cluster = Effect.Success<ReturnType<typeof Cluster.start>>

const suite = <E>(database: Effect.Effect<string, E, NodeServices.NodeServices | Scope.Scope>) => {
  const shared = shareServer(Effect.provide(Effect.flatMap(database, Cluster.start), NodeServices.layer))

  const test = <E>(title: string, event: (cluster: Cluster) => Effect.Effect<void, E, NodeServices.NodeServices>) =>
    it.live(
      `${title} loses and repeats no update, timer, task or event`,
      () => Effect.provide(Effect.flatMap(shared, (cluster) => cluster.survives(event(cluster))), NodeServices.layer)
    )

  test(
    "`kill -9` between a commit and its reply",
    Effect.fnUntraced(function*({ inject, running }) {
      const victim = running.shift()!
      yield* inject({ runner: victim.name, kind: "crash after the commit" })
      yield* victim.ended
    })
  )

  test(
    "a freeze between a handler and its commit",
    Effect.fnUntraced(function*({ inject, running, settle }) {
      const frozen = running.shift()!
      yield* inject({ runner: frozen.name, kind: "freeze before the commit" })
      yield* settle
      yield* frozen.signal("SIGCONT")
      running.push(frozen)
    })
  )

  test(
    "a rolling deploy",
    Effect.fnUntraced(function*({ launch, running, settle }) {
      for (const old of [...running]) {
        yield* launch
        yield* settle
        running.shift()
        yield* old.signal("SIGTERM")
        yield* old.ended
      }
    })
  )

  test(
    "a crash of all runners",
    Effect.fnUntraced(function*({ add, launch, running }) {
      // this ledger has no follower and no further caller, so only its timer can wake it
      yield* add("sleeper", { millis: 2000, to: "ledger-0" })
      yield* Effect.forEach(running.splice(0), ({ signal }) => signal("SIGKILL"))
      yield* launch
    })
  )
}

describe.skipIf(Postgres.isSkipped)("durable entities on PostgreSQL", () => {
  suite(Effect.flatMap(Postgres.start, ({ create }) => create("ledgers")))
})

describe("durable entities on the SQLite file of local discovery", () => {
  suite(FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped()))
})
