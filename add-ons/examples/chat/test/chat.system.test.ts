import { Fault, Operation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import { Chat } from "../chat.ts"
import { leaseSearch } from "./leases.ts"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

it.simulation("the chat works through random deploys and faults", { ...cluster, faults, seeds: 4 }, program)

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

it.simulation("each lease has one holder, and each shard gets an owner", { ...leaseSearch, seeds: 3 }, program)

it.simulation(
  "the rate limit of a user counts the messages at all processes",
  { ...cluster, settle: 0 },
  (sim) =>
    Effect.gen(function*() {
      const say = (id: number) => Chat.use(({ say }) => say({ room: "lobby", user: "ada", id: `${id}`, text: "hello" }))
      yield* sim.advance("3 seconds")
      for (let index = 0; index < 60; index++) yield* sim.on(`n${index % 3}`, say(index))
      assert.strictEqual((yield* sim.on("n0", Effect.flip(say(60))))._tag, "RateLimiterError")
    })
)
