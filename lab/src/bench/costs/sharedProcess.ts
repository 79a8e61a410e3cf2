/** The costs of nodes that share one process, with and without a cluster key. `workloads.ts` is that process. */
import { Effect } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import * as Experiment from "./experiment.ts"
import type { Workload } from "./workloads.ts"

/** Runs a workload in a new process with these environment variables, and returns its figure as the row `name`. */
const runWorkload = (workload: Workload, name: string, env?: Record<string, string>) =>
  Effect.fnUntraced(function*({ build }: Experiment.Round) {
    const program = yield* build.program(Path.join(import.meta.dirname, "workloads.ts"))
    return { [name]: yield* Experiment.resultOf<number>(["--expose-gc", program, workload], env) }
  })

const single = (workload: Workload, row: Experiment.Row) =>
  Experiment.make<string>({ rows: { [workload]: row }, measure: runWorkload(workload, workload) })

/** A size hardly varies, so one round is enough. */
const size = (workload: Workload, title: string, atMost: number): Experiment.Experiment => ({
  ...single(workload, { title, unit: "B", target: { atMost } }),
  rounds: 1
})

/** Compares nodes that have a cluster key with nodes that have none. */
const sealed = (name: string, workload: Workload, { title, unit }: Experiment.Row, atMost: number) =>
  Experiment.make({
    rows: { [name]: { title: `${title}, with a key`, unit, target: { atMost } } },
    measure: runWorkload(workload, name, { GOSSIP_KEYS: randomBytes(32).toString("base64") }),
    peer: { title: "without a key", measure: runWorkload(workload, name) }
  })

const idleNode = { title: "idle node, of 64", unit: "ms/s" }
const deliveredMessage = { title: "delivered message of 100 B, 16 nodes", unit: "µs" }

export const sharedProcess = [
  single("idleCpuPerNode", idleNode),
  single("cpuPerDeliveredMessage", deliveredMessage),
  single("cpuPerJoiningNode", { title: "node that joins, 64 at once", unit: "ms" }),
  size("heapPerKey", "heap for each key with 110 B", 450),
  size("bytesPerKeyToNewReplica", "sent to a new replica, for each key with 110 B", 200),
  size("bytesPerDatagram", "seal of a datagram", 32),
  single("cpuPerDatagram", { title: "sealing and opening a datagram", unit: "µs" }),
  sealed("sealedIdleCpu", "idleCpuPerNode", idleNode, 1.3),
  sealed("sealedMessageCpu", "cpuPerDeliveredMessage", deliveredMessage, 1.17)
]
