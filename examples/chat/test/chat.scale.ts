import { it } from "@effect-gossip/testkit/Vitest"
import { searches } from "./leases.ts"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through the deploys and faults of 500 seeds", { ...cluster, faults, seeds: 500 }, program)

for (const [name, search] of Object.entries(searches)) {
  it.simulation(
    `each lease has one holder, and each shard gets an owner, with ${name}`,
    { ...search, seeds: 300 },
    program
  )
}
