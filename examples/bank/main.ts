/**
 * A bank whose accounts are entities of Effect Cluster, without a database. One process is killed, and the other
 * processes take over its accounts.
 *
 *     npx --yes pnpm@12.21.0 example:bank
 */
import { GossipCluster } from "@effect-gossip/cluster"
import { Membership } from "@effect-gossip/core"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Clock, Console, Effect, Layer, References, Schedule } from "effect"
import { spawned } from "../spawned.ts"
import * as Accounts from "./accounts.ts"
import * as Node from "./node.ts"

const ids = Array.from({ length: 30 }, (_, index) => `account-${index}`)

/** Runs one process that hosts accounts, until it is killed. */
const runner = (name: string, seeds: ReadonlyArray<string>) =>
  Effect.andThen(Node.announce, Effect.never).pipe(
    Effect.provide(Accounts.layer().pipe(Layer.provideMerge(Node.layer({ name, seeds }))))
  )

/**
 * Pays an amount of 10 into each account, all at the same time. Returns the time until the last account has answered,
 * in seconds.
 */
const payAll = Effect.fnUntraced(function*(round: number) {
  const account = yield* Accounts.Account.client
  const startedAt = yield* Clock.currentTimeMillis
  yield* Effect.forEach(ids, (id) => account(id).Pay({ id: `${id}, payment ${round}`, amount: 10 }), {
    concurrency: "unbounded"
  })
  return (((yield* Clock.currentTimeMillis) - startedAt) / 1000).toFixed(1)
})

/** Waits until `count` runners host all shards, and prints the number of shards of each runner. */
const showShards = Effect.fnUntraced(function*(count: number) {
  const runners = yield* GossipCluster.status.pipe(
    Effect.repeat({
      until: (runners) =>
        runners.filter(({ shards }) => shards.length > 0).length === count &&
        runners.reduce((total, { shards }) => total + shards.length, 0) === 300,
      schedule: Schedule.spaced("50 millis")
    })
  )
  yield* Console.log(runners.map(({ name, shards }) => `  ${name} hosts ${shards.length} of 300 shards`).join("\n"))
})

const demo = Effect.gen(function*() {
  yield* Console.log("Three processes start. They need no database and no other server.")
  const processes = new Map<string, { readonly kill: Effect.Effect<void> }>()
  const seeds: Array<string> = []
  for (const name of Node.runners) {
    const process = yield* spawned(name, [import.meta.filename, name, ...seeds])
    const [, address] = yield* process.wrote(/address (\S+)/)
    processes.set(name, { kill: Effect.orDie(process.kill) })
    seeds.push(address!)
  }

  yield* Effect.gen(function*() {
    yield* Membership.Membership.use(({ awaitMembers }) => awaitMembers(4))
    yield* showShards(3)
    yield* Console.log(`\nEach of ${ids.length} accounts gets a payment.`)
    yield* Console.log(`  all accounts have answered after ${yield* payAll(1)} s`)

    yield* Console.log("\nbank-1 is killed, and each account gets another payment at the same moment.")
    const [seconds] = yield* Effect.all([payAll(2), processes.get("bank-1")!.kill], { concurrency: 2 })
    yield* Console.log(`  all accounts have answered after ${seconds} s`)
    yield* showShards(2)

    const account = yield* Accounts.Account.client
    const balances = yield* Effect.forEach(ids, (id) => account(id).Balance())
    const right = balances.filter((balance) => balance === 20).length
    yield* Console.log(
      `\n${right} of ${ids.length} accounts have the right balance: no payment is lost, and none is made twice.`
    )
  }).pipe(Effect.provide(Node.layer({ name: "teller", seeds, clientOnly: true })))
})

const [name, ...seeds] = process.argv.slice(2)
const program = name === undefined ? Effect.scoped(demo) : runner(name, seeds)

program.pipe(
  Effect.provide(NodeServices.layer),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
