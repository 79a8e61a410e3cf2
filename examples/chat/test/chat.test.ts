import { Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through random deploys and faults [slow]", { ...cluster, faults, seeds: 8 }, program)

it.simulation("the chat works through a deploy and a restart of its last process", {
  ...cluster,
  faults: [
    Operation.rollingDeploy({ at: "10 seconds", surge: 1 }),
    Operation.scale(1, { at: "20 seconds" }),
    Operation.fullRestart({ at: "30 seconds" })
  ]
}, program)
