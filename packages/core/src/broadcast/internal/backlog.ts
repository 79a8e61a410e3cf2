/**
 * Finds the rumors of this node that an exit can lose, although the node has sent them.
 *
 * The kernel accepts megabytes for a connection whose peer reads slowly. After the process has ended, the kernel discards
 * these bytes as soon as the peer sends anything. A process cannot ask how many bytes its kernel still holds. So the
 * _backlog_ consists of the rumors that have left only on connections, and that no member has confirmed.
 *
 * The node requests no confirmation for this purpose, and no write waits for one, because a partition would then block
 * the writes. So the backlog can contain rumors that have arrived.
 */
import { isFireAndForget } from "../fireAndForget.ts"
import type { Rumor } from "../Strategy.ts"
import type { Environment } from "./environment.ts"

/** A peer's kernel accepts this many bytes on a connection, even if its process reads none. */
const maxBytesInTransit = 64 * 1024

const needsConfirmation = ({ options, upperLayer }: Environment, rumor: Rumor): boolean => {
  const atExit = options.atExit?.(rumor.topic)
  if (atExit !== undefined) return !atExit.isConfirmed(rumor.payload)
  // The entries of presence end with the process, and a closed collection has had its handoff.
  if (isFireAndForget(rumor.topic)) return false
  return !upperLayer.isAcknowledged(rumor)
}

/** Returns the backlog, or no rumors if it is small enough to arrive. All topics count together, as they share connections. */
export const findBacklog = (environment: Environment): ReadonlyArray<Rumor> => {
  const rumors = [...environment.sender.onlyOnConnections].filter((rumor) => needsConfirmation(environment, rumor))
  const size = rumors.reduce((sum, { payload }) => sum + payload.length, 0)
  return size > maxBytesInTransit ? rumors : []
}
