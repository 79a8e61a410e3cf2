/** `pnpm example:chat`: runs three processes on this machine, with a new key and temporary directories. */
import { SealedTransport } from "@effect-gossip/core"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem, Redacted } from "effect"
import * as Path from "node:path"
import { spawned } from "../spawned.ts"

Effect.gen(function*() {
  const directory = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const key = yield* SealedTransport.generateKey
  const seeds: Array<string> = []
  const links: Array<string> = []

  for (const [name, user] of Object.entries({ a: "ada", b: "bob", c: "cleo" })) {
    const { wrote } = yield* spawned(name, [Path.join(import.meta.dirname, "main.ts")], {
      GOSSIP_NAME: name,
      GOSSIP_KEYS: Redacted.value(key),
      GOSSIP_SEEDS: seeds.join(),
      GOSSIP_DIRECTORY: Path.join(directory, name),
      LEASE_VOTERS: "a,b,c",
      PORT: "0"
    })
    const [address] = yield* wrote(/(?<=GOSSIP_SEEDS=)\S+/)
    const [url] = yield* wrote(/http:\/\/\S+/)
    seeds.push(address)
    links.push(`open ${url}/?user=${user}`)
  }

  yield* Console.log(`\n${links.join("\n")}\n\nEach page talks to another process. Ctrl-C ends all three.`)
  return yield* Effect.never
}).pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
