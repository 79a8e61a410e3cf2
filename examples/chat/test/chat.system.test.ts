import { Fault, Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through random deploys and faults", { ...cluster, faults, seeds: 8 }, program)

it.simulation("the chat works through a deploy and a restart of its last process", {
  ...cluster,
  faults: [
    Operation.rollingDeploy({ at: "10 seconds", surge: 1 }),
    Operation.scale(1, { at: "20 seconds" }),
    Operation.fullRestart({ at: "30 seconds" })
  ]
}, program)

it.simulation("the chat works through a blue/green deploy in which the old nodes are cut off", {
  ...cluster,
  faults: [
    Operation.scale(2, { at: "10 seconds" }),
    Fault.partition(["n0", "n1"], { at: "20 seconds", for: "10 seconds" }),
    Operation.blueGreen({ at: "21 seconds" })
  ]
}, program)
