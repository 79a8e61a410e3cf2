import { DurableEntity } from "@effect-gossip/cluster"
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, identity } from "effect"
import { runCluster } from "../support/runCluster.ts"
import * as Accounts from "./accounts.ts"

const names = Array.from({ length: 12 }, (_, index) => `account-${index}`)

/**
 * Repeatedly pays an amount of 1 into an account, and checks each new balance. After a timeout the result is unknown, so
 * the caller tries again. Without an idempotency key, that is a bug.
 */
const pay = Effect.fnUntraced(function*(name: string, hasKeys: boolean) {
  const account = (yield* Accounts.Account.client)(name)
  for (let count = 1; count <= 20; count++) {
    const balance = yield* account.Pay({ amount: 1 }).pipe(
      hasKeys ? DurableEntity.withKey(`payment ${count}`) : identity,
      Effect.timeout("2 seconds"),
      Effect.retry({ times: 30 })
    )
    assert.strictEqual(balance, count, `the balance of ${name} after ${count} payments`)
  }
})

/** Crashes a runner or disturbs the store, at random times while n0 makes payments. */
const search = ({ hasKeys }: { readonly hasKeys: boolean }) =>
  Simulation.explore({
    nodes: 3,
    layer: ClusterTest.layer(Accounts.layer, { shardingConfig: { shardsPerGroup: 12 } }),
    link: { latency: { _tag: "Uniform", min: 20, max: 40 } },
    seeds: 3,
    maxShrinks: 0,
    settle: 0,
    faults: {
      kinds: ["Crash", "StoreOutage"],
      minFaults: 2,
      maxFaults: 2,
      from: "7 seconds",
      within: "8 seconds",
      shortest: "3 seconds",
      longest: "5 seconds",
      spare: ["n0"]
    },
    program: (sim) =>
      Effect.andThen(
        sim.advance("7 seconds"),
        sim.on("n0", Effect.forEach(names, (name) => pay(name, hasKeys), { concurrency: "unbounded" }))
      )
  })

it("the search finds a double payment if the caller tries again without a key", () => {
  const found = search({ hasKeys: false })
  assert(found._tag === "Failed", Simulation.format(found))
  const [, actual, expected] = /the balance of .*: expected (\d+) to equal (\d+)/.exec(found.problem) ?? []
  assert.isAbove(Number(actual), Number(expected), found.problem)
})

it("the accounts make each payment once, through crashes and outages", () => {
  const found = search({ hasKeys: true })
  assert(found._tag === "Passed", Simulation.format(found))
})

it("an acknowledged payment survives a partition and a crash", () => {
  const ada = Effect.map(Accounts.Account.client, (accountOf) => accountOf("ada"))
  const pay = Effect.flatMap(ada, (ada) => Effect.timeout(ada.Pay({ amount: 10 }), "20 seconds"))
  const balance = Effect.flatMap(ada, (ada) => Effect.timeout(ada.Balance(), "30 seconds"))
  const options = { nodes: 2, layer: Accounts.layer, shardingConfig: { shardsPerGroup: 12 } }
  const exit = runCluster(options, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
      yield* sim.on("n0", pay)
      const partition = yield* sim.partition(["n1"])
      yield* sim.advance("20 seconds")
      const owner = yield* ClusterTest.runnerOf(sim, Accounts.Account, "ada")
      const acknowledged = yield* sim.on(owner, pay)
      yield* sim.crash(owner)
      yield* partition.heal
      return { acknowledged, found: yield* sim.on(owner === "n0" ? "n1" : "n0", balance) }
    }))
  assert.deepStrictEqual(exit, Exit.succeed({ acknowledged: 20, found: 20 }))
})
