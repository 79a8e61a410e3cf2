import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { randomUUID } from "node:crypto"
import * as Path from "node:path"
import { type Child, start } from "../support/processes.ts"
import { freePort } from "../support/servers/freePort.ts"

const main = Path.join(import.meta.dirname, "prices.ts")
const names = ["a", "b", "c"]
const features = ["map", "topic", "payload", "reply"]

it.live(
  "each value is right while a rolling deploy makes a field optional, and is rolled back",
  () =>
    Effect.gen(function*() {
      const directory = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
      const cluster = randomUUID()
      const ports = yield* Effect.forEach(names, () => freePort)
      const running = new Map<string, Child & { readonly writer: string }>()
      /** The keys that the stopped processes have written to the map. */
      const storedKeys: Array<string> = []

      const startNode = Effect.fnUntraced(function*(name: string, release: "old" | "new", phase: string) {
        const writer = `${name}-${phase}`
        const child = yield* start(main, [release, writer], {
          GOSSIP_CLUSTER: cluster,
          GOSSIP_NAME: name,
          GOSSIP_HOST: "127.0.0.1",
          GOSSIP_PORT: String(ports[names.indexOf(name)]),
          GOSSIP_SEEDS: ports.map((port) => `127.0.0.1:${port}`).join(","),
          GOSSIP_DIRECTORY: Path.join(directory, name)
        })
        running.set(name, { ...child, writer })
      })

      /** Stops a process, and checks each value that it has read. */
      const stopNode = Effect.fnUntraced(function*(name: string) {
        const child = running.get(name)!
        yield* child.signal("SIGTERM")
        yield* child.ended
        for (const line of (yield* child.stdout).split("\n")) {
          if (line.startsWith("stored ")) storedKeys.push(line.slice("stored ".length))
          if (line.startsWith("read ")) {
            assert.match(line, /^read \w+ \{"id":"\w-\w+\/\d+","currency":"CHF"\}$/, child.writer)
          }
        }
      })

      /** Waits until each process has read a price of each process through each feature, and all older entries. */
      const awaitReads = Effect.gen(function*() {
        for (const reader of running.values()) {
          for (const { writer } of running.values()) {
            for (const feature of features) yield* reader.wrote(new RegExp(`read ${feature} .*"${writer}/`))
          }
          for (const key of storedKeys) yield* reader.wrote(new RegExp(`read map .*"${key}"`))
        }
      })

      for (const name of names) yield* startNode(name, "old", "start")
      yield* awaitReads

      for (const [release, phase] of [["new", "deploy"], ["old", "rollback"]] as const) {
        for (const name of names) {
          yield* stopNode(name)
          yield* startNode(name, release, phase)
          yield* awaitReads
        }
      }

      // After all processes have stopped, the entries of both releases can only come from the disks.
      yield* Effect.forEach(names, stopNode)
      for (const name of names) yield* startNode(name, name === "a" ? "new" : "old", "restart")
      yield* awaitReads
      yield* Effect.forEach(names, stopNode)
    }).pipe(Effect.scoped, Effect.provide(NodeServices.layer)),
  300_000
)
