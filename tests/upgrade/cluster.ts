/** Runs `application.ts` in several processes, which keep their disks from one start to the next. */
import { Effect, FileSystem, Schema } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { type Child, start } from "../support/processes.ts"
import { freePort } from "../support/servers/freePort.ts"

export class UpgradeFailed extends Schema.TaggedError<UpgradeFailed>()("UpgradeFailed", { message: Schema.String }) {}

export interface Node extends Child {
  readonly name: string
  readonly url: string
}

/** Returns the body of the node's answer. Fails with the node's log unless the status is 200. */
export const request = Effect.fnUntraced(function*(node: Node, method: "GET" | "POST" | "DELETE", path: string) {
  const response = yield* HttpClient.execute(HttpClientRequest.make(method)(`${node.url}${path}`))
  if (response.status === 200) return yield* response.text
  const message = `${node.name} answers ${method} ${path} with ${response.status}\n${yield* node.output}`
  return yield* new UpgradeFailed({ message })
}, Effect.timeout("30 seconds"))

export const make = Effect.fnUntraced(function*(names: ReadonlyArray<string>) {
  const fs = yield* FileSystem.FileSystem
  const data = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-upgrade-data-" })
  const ports = yield* Effect.forEach(names, () => freePort)
  const key = randomBytes(32).toString("base64")
  const nodes = new Map<string, Node>()

  /** Starts a process, and does not wait for it. */
  const launch = (name: string, main: string) =>
    start(main, [], {
      GOSSIP_NAME: name,
      GOSSIP_KEYS: key,
      GOSSIP_PORT: String(ports[names.indexOf(name)]),
      GOSSIP_SEEDS: ports.map((port) => `127.0.0.1:${port}`).join(","),
      GOSSIP_DIRECTORY: Path.join(data, name)
    })

  return {
    launch,
    /** Returns the nodes that have started, and have not been told to stop. */
    running: (): ReadonlyArray<Node> => [...nodes.values()],
    start: Effect.fnUntraced(function*(name: string, main: string) {
      const child = yield* launch(name, main)
      const [, port] = yield* Effect.timeout(child.wrote(/Listening on http:[^"]+:(\d+)"/), "60 seconds")
      const node: Node = { ...child, name, url: `http://127.0.0.1:${port}` }
      nodes.set(name, node)
      return node
    }),
    stop: Effect.fnUntraced(function*(name: string) {
      const node = nodes.get(name)!
      nodes.delete(name)
      yield* node.signal("SIGTERM")
      yield* Effect.timeout(node.ended, "30 seconds")
    })
  }
})

export type Cluster = Effect.Success<ReturnType<typeof make>>
