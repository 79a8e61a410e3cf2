/** Prints the mean of the numbers of all running processes. Start `node examples/average/main.ts 10` several times. */
import { Gossip } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, Schedule, Stream } from "effect"
import { Argument, Command } from "effect/cli"
import { Average } from "./Average.ts"

const printChanges = Average.use(({ mean }) =>
  Stream.fromEffectSchedule(mean, Schedule.spaced("1 second")).pipe(
    Stream.map((mean) => mean === undefined ? "waiting for the first epoch" : `the mean is ${mean.toFixed(2)}`),
    Stream.changes,
    Stream.runForEach(Console.log)
  )
)

const Node = NodeGossip.layer({ cluster: "average" })

Command.make(
  "average",
  { number: Argument.Finite("number") },
  ({ number }) => Effect.provide(printChanges, Gossip.provideNode(Average.layer(() => number), Node))
).pipe(Command.run({ version: "0.1.0" }), Effect.provide(NodeServices.layer), NodeRuntime.runMain)
