import { it } from "@effect-gossip/testkit/Vitest"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation(
  "durable entities lose and repeat nothing, and stay isolated, through the faults and deploys of 300 seeds",
  { ...cluster, faults, seeds: 300 },
  program()
)
