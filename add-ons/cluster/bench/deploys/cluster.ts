/** The runner processes of one measurement, and a client in this process that calls their entities. */
import { Effect, Layer, References } from "effect"
import { randomBytes } from "node:crypto"
import * as Processes from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import type * as Postgres from "../../../tests/servers/postgres.ts"
import * as Callers from "./callers.ts"
import * as Followers from "./followers.ts"
import { hasStreams, layer, type Settings, type Setup } from "./setups.ts"

export interface Runner extends Processes.Child {
  readonly name: string
}

const newKey = () => randomBytes(32).toString("base64")

/** @param main the program of a runner */
export const start = Effect.fnUntraced(function*(main: string, setup: Setup, postgres: Postgres.Server) {
  const common = { setup, key: newKey(), database: yield* postgres.create(`run_${randomBytes(8).toString("hex")}`) }
  const clientPort = yield* freePort
  const started: Array<Runner> = []
  /** The runners that should host entities, oldest first. */
  const running: Array<Runner> = []

  const launch = Effect.fnUntraced(function*(key: string) {
    const name = `r${started.length}`
    const settings: Settings = { ...common, key, name, port: yield* freePort, seedPorts: [clientPort] }
    const runner = { ...yield* Processes.start(main, [JSON.stringify(settings)]), name }
    started.push(runner)
    return runner
  })

  const startClients = Effect.gen(function*() {
    return { callers: yield* Callers.start, followers: hasStreams(setup) ? yield* Followers.start : undefined }
  })
  const client = layer({ ...common, name: "client", port: clientPort, seedPorts: [] }, "client")
  const { callers, followers } = yield* Layer.build(client).pipe(
    Effect.flatMap((services) => Effect.provideContext(startClients, services)),
    Effect.provideService(References.MinimumLogLevel, "Error")
  )

  /** Sends a signal to the oldest runners, which should host no entity from then on. */
  const remove = (count: number, signal: NodeJS.Signals) =>
    Effect.suspend(() => Effect.forEach(running.splice(0, count), (runner) => Effect.as(runner.signal(signal), runner)))

  return {
    setup,
    postgres,
    callers,
    running,
    remove,
    /** Starts runners with new names, and waits until each has a shard. */
    add: Effect.fnUntraced(function*(count: number) {
      const runners = yield* Effect.replicateEffect(launch(common.key), count)
      running.push(...runners)
      yield* Effect.forEach(runners, ({ wrote }) => wrote(/has shards/))
    }),
    addWithWrongKey: Effect.tap(launch(newKey()), ({ wrote }) => wrote(/process started/)),
    /** Stops the oldest runners in order, and waits for their end. */
    stop: (count: number) => Effect.flatMap(remove(count, "SIGTERM"), Effect.forEach(({ ended }) => ended)),
    // each process of plain Effect Cluster learns of a change within 3 s
    settle: Effect.suspend(() => callers.settle(running.map(({ name }) => name), setup === "plain" ? 3500 : 1500)),
    /** Checks that the streams go on. */
    streamFigures: Effect.gen(function*() {
      return followers && { lostStreams: yield* followers.countLost(running.map(({ name }) => name)) }
    }),
    /** The output of all runners. */
    logs: Effect.forEach(
      started,
      ({ name, stderr, stdout }) => Effect.map(Effect.all([stdout, stderr]), (texts) => `${name}:\n${texts.join("")}`)
    )
  }
})

export type Cluster = Effect.Success<ReturnType<typeof start>>
