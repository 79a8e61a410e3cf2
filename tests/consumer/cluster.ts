/** Runs the same program on several JavaScript runtimes. Their processes form one cluster, with a generated key. */
import { Duration, Effect, Schema } from "effect"
import { type Child, startCommand } from "../support/processes.ts"
import * as Command from "./command.ts"

export interface Runtime {
  readonly name: string
  readonly command: string
  readonly args: ReadonlyArray<string>
}

/** A process has not written the expected line in time. */
export class MissingOutput extends Schema.TaggedError<MissingOutput>()("MissingOutput", {
  message: Schema.String
}) {}

const limit = Duration.seconds(30)

interface Node {
  readonly runtime: Runtime
  readonly process: Child
}

/** Waits until a process has written a part of a line `times` times. */
const wrote = Effect.fnUntraced(function*(runtime: Runtime, process: Child, line: string, times = 1) {
  const found = yield* process.wrote(new RegExp(`(?:${line}[^]*?){${times}}`)).pipe(Effect.timeoutOption(limit))
  if (found._tag === "Some") return found.value
  const output = yield* process.output
  return yield* new MissingOutput({
    message: `${runtime.name} did not write "${line}" within ${Duration.format(limit)}:\n${output}`
  })
})

/**
 * Starts the quickstart on all runtimes. Then each node leaves the cluster and joins again, and all others
 * must notice both events.
 *
 * @param folder a project that has the command `effect-gossip`
 */
export const run = Effect.fnUntraced(function*(quickstart: string, folder: string, runtimes: ReadonlyArray<Runtime>) {
  const nodes = new Map<Runtime, Node>()

  /** Starts a node, and waits until it sees all others and all others see it. Then waits until all have got its message. */
  const join = Effect.fnUntraced(function*(runtime: Runtime, times: number) {
    const process = yield* startCommand(runtime.command, [...runtime.args, quickstart], {
      cwd: folder,
      env: { GOSSIP_NAME: runtime.name, ...Command.variables(folder) }
    })
    yield* wrote(runtime, process, `${runtime.name} listens at`)
    for (const other of nodes.values()) {
      yield* wrote(runtime, process, `member ${other.runtime.name} at \\S+ (?:joined|has returned)`)
      yield* wrote(other.runtime, other.process, `member ${runtime.name} at \\S+ (?:joined|has returned)`, times)
    }
    nodes.set(runtime, { runtime, process })
    yield* wrote(runtime, process, `${runtime.name} says: `)
    // Look only behind the latest join, because a former process with the same name has sent messages too.
    const messageAfterJoin = `member ${runtime.name} at \\S+ (?:joined|has returned)[^]*?${runtime.name} says: `
    for (const other of nodes.values()) {
      if (other.runtime !== runtime) yield* wrote(other.runtime, other.process, messageAfterJoin, times)
    }
  })

  for (const runtime of runtimes) yield* join(runtime, 1)
  yield* Command.checkDoctor(folder, runtimes.map(({ name }) => name))
  for (const runtime of runtimes) {
    const { process } = nodes.get(runtime)!
    nodes.delete(runtime)
    yield* process.signal("SIGINT")
    yield* process.ended
    for (const other of nodes.values()) {
      yield* wrote(other.runtime, other.process, `member ${runtime.name} at \\S+ has left the cluster`)
    }
    yield* join(runtime, 2)
  }
}, Effect.scoped)
