/** The processes of one cluster of `pnpm test:ops`, and the command that examines them. */
import * as Overview from "@effect-gossip/core/Overview"
import { Console, Effect, FileSystem, Schema } from "effect"
import { availableParallelism, loadavg } from "node:os"
import * as Path from "node:path"
import { type Child, start } from "../support/processes.ts"
import { type Machine, OpsFailed } from "./machines.ts"

const command = Path.join(import.meta.dirname, "../../packages/cli/src/internal/main.ts")

const decodeOverview = Schema.decodeEffect(Schema.fromJsonString(Overview.Document))

export interface Launch {
  readonly env?: Record<string, string>
  /** Options for Node. */
  readonly flags?: ReadonlyArray<string>
}

const report = (text: string) => Console.log(`${process.uptime().toFixed(1).padStart(6)} s  ${text}`)

const describe = ({ problems }: Overview.Document): string =>
  problems.map(({ kind, message, nodes }) => `${kind} [${nodes.join(", ")}] ${message}`).join("\n") || "no problem"

/** On an overloaded machine, healthy processes really stall. The output still shows these problems. */
const caused = ({ problems }: Overview.Document, expected?: string) =>
  problems.filter(({ kind }) => kind === expected || kind !== "Stalled" || loadavg()[0]! < 2 * availableParallelism())

/**
 * @param shared the variables of all nodes
 * @param application the path of the program of each node
 */
export const makeCluster = Effect.fnUntraced(function*(shared: Record<string, string>, application: string) {
  const directory = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped({ prefix: "ops-" })
  const local = { GOSSIP_LOCAL_DIRECTORY: directory }
  const nodes = new Map<string, Child>()

  const failure = Effect.fnUntraced(function*(text: string) {
    const logs = yield* Effect.forEach(
      nodes,
      ([name, { stdout }]) => Effect.map(stdout, (log) => `--- ${name}\n${log.split("\n").slice(-20).join("\n")}`)
    )
    return yield* new OpsFailed({ message: [text, ...logs].join("\n") })
  })

  const doctor = Effect.scoped(Effect.gen(function*() {
    const { ended, stderr, stdout } = yield* start(command, ["doctor", "--json", "--timeout", "10"], local)
    const status = yield* ended
    const output = yield* stdout
    const overview = yield* Effect.catch(
      decodeOverview(output),
      () => Effect.flatMap(stderr, (errors) => failure(`doctor has printed no overview: ${output}${errors}`))
    )
    if ((status === 0) === (overview.problems.length === 0)) return overview
    return yield* failure(`doctor has the exit status ${status} with ${describe(overview)}`)
  }))

  /** Repeats `doctor` until its result is the expected one. */
  const expect = Effect.fnUntraced(function*(title: string, isExpected: (overview: Overview.Document) => boolean) {
    const attempt = doctor.pipe(Effect.delay("4 seconds"), Effect.retry({ times: 2 }))
    const last = yield* Effect.repeat(attempt, { until: isExpected, times: 18 })
    if (!isExpected(last)) return yield* failure(`${title}: doctor reports\n${describe(last)}`)
    yield* report(`${title}: ${describe(last)}`)
  })

  const isHealthy = (overview: Overview.Document, kind?: string) =>
    caused(overview, kind).length === 0 && overview.reports.length === nodes.size &&
    overview.reports.every(({ document: { members, notReady } }) =>
      notReady.length === 0 && members.filter(({ status }) => status === "Alive").length === nodes.size
    )

  return {
    failure,
    node: (name: string) => nodes.get(name)!,

    start: Effect.fnUntraced(function*(name: string, machine: Machine, { env, flags = [] }: Launch = {}) {
      const variables = { ...local, GOSSIP_IN_MEMORY: "true", ...shared, GOSSIP_NAME: name, ...env }
      const node = yield* machine.start([...flags, application], variables)
      nodes.set(name, node)
      yield* Effect.timeoutOrElse(node.wrote(/listens at/), {
        duration: "60 seconds",
        orElse: () => failure(`${name} does not start`)
      })
    }),

    stop: Effect.fnUntraced(function*(name: string) {
      const node = nodes.get(name)!
      yield* node.signal("SIGTERM")
      yield* Effect.timeoutOrElse(node.ended, {
        duration: "60 seconds",
        orElse: () => failure(`${name} does not stop`)
      })
      nodes.delete(name)
    }),

    /** Waits until the only problem has this kind, names only this node, and states the cause. */
    expectProblem: (title: string, kind: string, node: string, cause: RegExp) =>
      expect(
        title,
        (overview) => {
          const [first, ...others] = caused(overview, kind)
          return first?.kind === kind && first.nodes.join() === node && cause.test(first.message) && others.length === 0
        }
      ),

    /** Waits until the cluster is healthy. A problem of the given kind counts even on an overloaded machine. */
    expectRecovery: (title: string, kind?: string) => expect(title, (overview) => isHealthy(overview, kind)),

    /** Fails unless `doctor` reports nothing at its first attempt. */
    assertNoProblem: (title: string) =>
      Effect.flatMap(
        doctor,
        (overview) =>
          caused(overview).length === 0 ? Effect.void : failure(`${title}: doctor reports\n${describe(overview)}`)
      )
  }
})
