/** Helpers for the tests of this package. */
import type { ApplicationOptions, GossipNode, Logger } from "@effect-gossip/promises"
import { simulate, type SimulatedCluster, type SimulateOptions } from "@effect-gossip/promises/testing"
import { onTestFinished } from "vitest"

export interface Line {
  readonly level: keyof Logger
  readonly message: string
  readonly fields: Record<string, unknown>
}

/** Returns a logger that stores its lines. */
export const recordLog = (): Required<Pick<ApplicationOptions, "logger">> & { readonly lines: Array<Line> } => {
  const lines: Array<Line> = []
  const recordAt = (level: keyof Logger) => (fields: object, message: string) => {
    lines.push({ level, message, fields: { ...fields } })
  }
  return { lines, logger: { info: recordAt("info"), warn: recordAt("warn"), error: recordAt("error") } }
}

/** Simulates the nodes a, b and c until the test ends. */
export const threeNodes = async (options: Omit<SimulateOptions, "nodes"> = {}) => {
  const { lines, logger } = recordLog()
  const cluster = await simulate({ nodes: ["a", "b", "c"], logger, ...options })
  onTestFinished(() => cluster.close())
  const [a, b, c] = cluster.nodes
  return { cluster, a, b, c, lines }
}

/** Resolves when a signal aborts. */
export const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve()))

/** Makes a node take a lock, and keep it until the node stops. Resolves when the node holds the lock. */
export const holdLock = async (cluster: SimulatedCluster, node: GossipNode, name: string): Promise<void> => {
  let isHeld = false
  node.lock(name, ({ signal }) => {
    isHeld = true
    return aborted(signal)
  }).catch(() => {})
  await cluster.until(() => isHeld)
}
