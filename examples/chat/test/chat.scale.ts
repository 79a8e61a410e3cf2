import { it } from "@effect-gossip/testkit/Vitest"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through the deploys and faults of 500 seeds", { ...cluster, faults, seeds: 500 }, program)
