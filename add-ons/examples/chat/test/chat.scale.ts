import { it } from "@effect-gossip/testkit/Vitest"
import { leaseSearch } from "./leases.ts"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through the deploys and faults of 500 seeds", { ...cluster, faults, seeds: 500 }, program)

it.simulation("each lease has one holder, and each shard gets an owner", { ...leaseSearch, seeds: 300 }, program)
