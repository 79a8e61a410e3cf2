/** The first program of the guide to actors, with one variable for discovery, leases and durable entities. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import { read } from "../../../tests/support/layout.ts"
import { type Child, startCommand } from "../../../tests/support/processes.ts"
import * as Postgres from "../servers/postgres.ts"

const program = /^```ts.*\n([^]*?)^```/m.exec(read("add-ons/cluster/docs/actors.md"))![1]!

const likesOf = Effect.fnUntraced(function*(child: Child) {
  const [, likes] = yield* child.wrote(/likes of post-7: (\d+)/)
  assert.strictEqual(yield* child.ended, 0)
  return Number(likes)
})

it.live.skipIf(Postgres.isSkipped)(
  "three processes with GOSSIP_DATABASE_URL count each like once, through a kill and a restart of PostgreSQL",
  () =>
    Effect.gen(function*() {
      const server = yield* Postgres.start
      const env = {
        NODE_ENV: "production",
        GOSSIP_HOST: "127.0.0.1",
        GOSSIP_KEYS: btoa("k".repeat(32)),
        GOSSIP_DATABASE_URL: `postgres://bench@127.0.0.1:${server.port}/postgres`
      }
      const launch = startCommand(process.execPath, ["--input-type=module-typescript", "--eval", program], {
        cwd: import.meta.dirname,
        env
      })
      const awaitSession = (condition: string) =>
        Effect.repeat(server.psql(`SELECT count(*) FROM pg_stat_activity WHERE ${condition}`), {
          until: (count) => Number(count) > 0,
          schedule: Schedule.spaced("100 millis")
        })
      assert.strictEqual(yield* likesOf(yield* launch), 1)

      // The program ends after one call. Lock the row of the post, so that all calls are still open during the faults.
      yield* Effect.forkScoped(
        Effect.ignore(server.psql("SELECT FROM gossip_entities_blog FOR UPDATE; SELECT pg_sleep(120)"))
      )
      yield* awaitSession("wait_event = 'PgSleep'")
      const children = yield* Effect.all([launch, launch, launch])
      for (const child of children) yield* child.wrote(/stored in the table gossip_entities_blog/)
      yield* awaitSession("wait_event_type = 'Lock'")

      const [victim, ...survivors] = children
      yield* victim.signal("SIGKILL")
      yield* server.crash
      yield* server.restart

      const [first, second] = (yield* Effect.forEach(survivors, likesOf)).toSorted()
      const last = yield* likesOf(yield* launch)
      // The call of the killed process may have reached a survivor, so it counts at most once, at any position.
      assert.oneOf([first, second, last].join(), ["2,3,4", "3,4,5", "2,4,5", "2,3,5"])
    }).pipe(Effect.provide(NodeServices.layer)),
  120_000
)
