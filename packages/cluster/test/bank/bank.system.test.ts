import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Accounts from "./accounts.ts"

const names = Array.from({ length: 12 }, (_, index) => `account-${index}`)

/** Repeatedly pays an amount of 1 into an account, and checks each new balance. */
const pay = Effect.fnUntraced(function*(name: string) {
  const account = (yield* Accounts.Account.client)(name)
  for (let count = 1; count <= 20; count++) {
    const balance = yield* account.Pay({ id: `payment ${count}`, amount: 1 })
    assert.strictEqual(balance, count, `the balance of ${name} after ${count} payments`)
  }
})

/** Crashes a runner at a random time while n0 makes payments. */
const search = (options: { readonly checksPayments: boolean }) =>
  Simulation.explore({
    nodes: 3,
    protocol: ClusterTest.protocol,
    layer: ClusterTest.layer(Layer.provide(Accounts.layer(options), Accounts.States.layer), {
      voters: ["n0", "n1", "n2"]
    }),
    link: { latency: { _tag: "Uniform", min: 20, max: 40 } },
    seeds: 3,
    maxShrinks: 3,
    faults: { kinds: ["Crash"], maxFaults: 1, from: "8 seconds", within: "10 seconds", spare: ["n0"] },
    program: (sim) =>
      Effect.andThen(
        sim.advance("7 seconds"),
        sim.on("n0", Effect.forEach(names, pay, { concurrency: "unbounded" }))
      )
  })

it("the search finds a double payment if the accounts do not check the ids of payments", () => {
  const found = search({ checksPayments: false })
  assert(found._tag === "Broken", Simulation.format(found))
  const [, actual, expected] = /the balance of .*: expected (\d+) to equal (\d+)/.exec(found.problem) ?? []
  assert.strictEqual(Number(actual), Number(expected) + 1, found.problem)
})

it("the accounts make each payment once, even if a runner crashes", () => {
  const found = search({ checksPayments: true })
  assert(found._tag === "Held", Simulation.format(found))
})
