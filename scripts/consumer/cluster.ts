/** Runs the same program on several JavaScript runtimes. Their processes form one cluster. */
import { Duration, Effect, Schema } from "effect"
import { randomBytes } from "node:crypto"
import { type Example, startCommand } from "../../examples/processes.ts"

export interface Runtime {
  readonly name: string
  readonly command: string
  readonly args: ReadonlyArray<string>
}

/** The cluster is sealed, to check that encryption is compatible across all runtimes. */
const key = randomBytes(32).toString("base64")

/** A process has not written the expected line in time. */
export class MissingOutput extends Schema.TaggedError<MissingOutput>()("MissingOutput", {
  message: Schema.String
}) {}

const limit = Duration.seconds(30)

interface Node {
  readonly runtime: Runtime
  readonly process: Example
  readonly address: string
}

/** Waits until a process has written a line `times` times. */
const wrote = Effect.fnUntraced(function*(runtime: Runtime, process: Example, line: string, times = 1) {
  const found = yield* process.wrote(new RegExp(`(?:^${line}$[^]*?){${times}}`, "m")).pipe(Effect.timeoutOption(limit))
  if (found._tag === "Some") return found.value
  const output = (yield* process.stdout) + (yield* process.stderr)
  return yield* new MissingOutput({
    message: `${runtime.name} did not write "${line}" within ${Duration.format(limit)}:\n${output}`
  })
})

/**
 * Starts the quickstart in `folder` on all runtimes. Then each node leaves the cluster and joins again, and all others
 * must notice both events.
 */
export const run = Effect.fnUntraced(function*(folder: string, runtimes: ReadonlyArray<Runtime>) {
  const nodes = new Map<Runtime, Node>()

  /** Starts a node, and waits until it sees all others and all others see it. */
  const join = Effect.fnUntraced(function*(runtime: Runtime, times: number) {
    const seed = nodes.values().next().value
    const process = yield* startCommand(runtime.command, [...runtime.args, "main.ts"], {
      cwd: folder,
      env: {
        GOSSIP_NAME: runtime.name,
        GOSSIP_PORT: "0",
        GOSSIP_KEYS: key,
        ...(seed && { GOSSIP_SEEDS: seed.address })
      }
    })
    const [, address] = yield* wrote(runtime, process, `${runtime.name} listens at (\\S+)`)
    for (const other of nodes.values()) {
      yield* wrote(runtime, process, `Joined: ${other.runtime.name}`)
      yield* wrote(other.runtime, other.process, `Joined: ${runtime.name}`, times)
    }
    nodes.set(runtime, { runtime, process, address: address! })
  })

  for (const runtime of runtimes) yield* join(runtime, 1)
  for (const runtime of runtimes) {
    const { process } = nodes.get(runtime)!
    nodes.delete(runtime)
    yield* process.signal("SIGINT")
    yield* process.ended
    for (const other of nodes.values()) yield* wrote(other.runtime, other.process, `Left: ${runtime.name}`)
    yield* join(runtime, 2)
  }
}, Effect.scoped)
