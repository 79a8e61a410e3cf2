/** The command line of the demo. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Command, Flag, TerminalCapabilities } from "effect/cli"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Schema from "effect/Schema"
import * as Cluster from "./cluster.ts"
import * as Display from "./display.ts"
import { now, Progress } from "./progress.ts"
import * as Protocols from "./protocols.ts"
import { emptyResult, Result, rolesOf, run, titles } from "./scenario.ts"
import { seconds } from "./text.ts"

const limits = { minimum: 3, maximum: 50 }

const flags = {
  nodes: Flag.Int("nodes").pipe(
    Flag.withAlias("n"),
    Flag.filter(
      (nodes) => nodes >= limits.minimum && nodes <= limits.maximum,
      () => `a whole number from ${limits.minimum} to ${limits.maximum}`
    ),
    Flag.withDescription(`Number of processes, ${limits.minimum} to ${limits.maximum}. Default: 5`),
    Flag.withDefault(5)
  ),
  protocol: Flag.Literals("protocol", Protocols.names).pipe(
    Flag.withAlias("p"),
    Flag.withDescription(
      `Membership protocol: ${Protocols.names.map((name) => `${name} (${Protocols.get(name).about})`).join("; ")}. ` +
        `Default: ${Protocols.names[0]}`
    ),
    Flag.withDefault(Protocols.names[0])
  ),
  json: Flag.Boolean("json").pipe(
    Flag.withDescription("Prints one JSON object to stdout, and everything else to stderr"),
    Flag.withDefault(false)
  )
}

const demo = Effect.fnUntraced(function*({ json, nodes, protocol }: {
  readonly json: boolean
  readonly nodes: number
  readonly protocol: Protocols.Name
}) {
  const { canAnimate, canColor } = yield* TerminalCapabilities.TerminalCapabilities
  const live = canAnimate && canColor && !json
  const print = json ? Console.error : Console.log
  const startedAt = yield* now
  let result = emptyResult(nodes, protocol)
  const scenario = run({
    nodes,
    protocol,
    pauseBetweenSteps: live ? "1500 millis" : 0,
    onResult: (measured) => {
      result = { ...result, ...measured }
    }
  })
  yield* (live ? Display.live(scenario) : Display.plain(print, scenario)).pipe(
    Effect.provide([Cluster.layer(protocol), Progress.layer({ names: rolesOf(nodes).names, titles })]),
    Effect.tapError(() => json ? printJson(result) : Effect.void),
    Effect.onInterrupt(() => Console.error("Interrupted. All processes have ended."))
  )
  yield* print(`\nAll steps took ${seconds((yield* now) - startedAt)} s. All processes have ended.`)
  if (json) yield* printJson(result)
})

const printJson = (result: Result) =>
  Effect.flatMap(Effect.orDie(Schema.encodeEffect(Schema.fromJsonString(Result))(result)), (line) => Console.log(line))

export const command = Command.make("demo", flags, demo).pipe(
  Command.withDescription(`A cluster that forms, detects a killed process, and recovers.

  The demo starts processes on this machine, each a node on UDP. A table shows how
  each process sees all others. A new cluster key seals all messages.

    form      all processes join through the first one
    crash     a process is killed (SIGKILL), and all others declare it dead
    pause     a process is paused (SIGSTOP). The others suspect it, and it refutes the
              suspicion when it resumes
    restart   the killed process starts again and rejoins
    leave     the first process leaves (SIGTERM)

  The demo ends within a minute. The exit status is not 0 if a step takes too long.
  Ctrl-C ends the demo with all its processes. Without a terminal, or with NO_COLOR, it
  prints one line for each event.`),
  Command.withExamples([
    { command: "demo", description: "Five processes, with a live table" },
    { command: "demo --nodes 20", description: "Twenty processes" },
    {
      command: "demo --protocol cluster-bus --nodes 4",
      description: "A majority decides, and two of four nodes are no majority"
    },
    { command: "demo --json 2> demo.log | jq .crashKnownByAllMs", description: "Prints one measurement" }
  ])
)

export const Services = Layer.mergeAll(
  NodeServices.layer,
  TerminalCapabilities.layer.pipe(Layer.provide(NodeServices.layer)),
  Layer.succeed(Logger.LogToStderr, true)
)
