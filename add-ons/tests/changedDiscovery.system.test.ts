/** Follows "Change the discovery of a running cluster" in `lease/docs/deploying.md`. */
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { it } from "@effect/vitest"
import { Effect, Layer, Schedule } from "effect"
import { start } from "../../packages/node/test/nodes.ts"
import { firstForm, makeWorkload, release } from "../../tests/repository/procedures/application.ts"
import { freePort } from "../../tests/support/servers/freePort.ts"
import * as Postgres from "./servers/postgres.ts"

const Main = Layer.provideMerge(release(firstForm), LeaseNode.layer({ host: "127.0.0.1", socket: false }))

const startReady = (port: number, variables: Record<string, string>) =>
  Effect.tap(start(Main, { ...variables, GOSSIP_PORT: String(port) }), ({ readiness }) => readiness.await)

it.live.skipIf(Postgres.isSkipped)("two deploys from seeds to PostgreSQL keep the data", () =>
  Effect.gen(function*() {
    const database = { GOSSIP_DATABASE_URL: yield* (yield* Postgres.start).create("shop"), GOSSIP_DISCOVERY: "sql" }
    const ports = [yield* freePort, yield* freePort]
    const seeds = { GOSSIP_SEEDS: ports.map((port) => `127.0.0.1:${port}`).join(",") }
    const nodes = yield* Effect.forEach(ports, (port) => startReady(port, seeds), { concurrency: "unbounded" })

    const workload = makeWorkload()
    const awaitData = Effect.retry(Effect.sandbox(workload.check), { schedule: Schedule.spaced(50), times: 200 })
    yield* Effect.provide(workload.writeOldData, nodes[0]!.context)

    for (const variables of [{ ...seeds, ...database }, database]) {
      for (const [index, port] of ports.entries()) {
        yield* nodes[index]!.stop
        const node = yield* startReady(port, variables)
        nodes[index] = node
        // A ready node must have the data at once, because the deploy may now stop the last old node.
        yield* Effect.provide(workload.check, node.context)
        for (const writer of nodes) {
          yield* Effect.provide(workload.write, writer.context)
          for (const reader of nodes) yield* Effect.provide(awaitData, reader.context)
        }
      }
    }
  }))
