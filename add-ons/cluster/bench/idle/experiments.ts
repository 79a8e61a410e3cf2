/** The CPU time and the memory of an idle process with entities, in a cluster of three. */
import * as Path from "node:path"
import { idleExperiment } from "../../../../lab/src/bench/costs/idle.ts"

const program = Path.join(import.meta.dirname, "process.ts")
const cluster = { name: "cluster", title: "GossipCluster", program }

export const idle = [
  idleExperiment(cluster),
  idleExperiment({ name: "durable", title: "durable entity", program }, cluster)
]
