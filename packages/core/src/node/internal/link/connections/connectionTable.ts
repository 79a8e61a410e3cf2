/**
 * Keeps the connections of a node. The table reads their records, limits their number and their memory, and closes the
 * unused ones. `connections.ts` adds them.
 *
 * `../README.md` defines opener, acceptor and purpose. The purposes form two groups with separate limits. The group
 * `protocols` has the node's own purposes, such as `control` for pings and `bulk` for large data. The group `calls` has
 * the purposes of `LocalNode.serve`, such as remote procedure calls.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import { identity } from "effect/Function"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import { logFailure } from "../../../../internal/errors/logFailure.ts"
import { ReportDefect } from "../../../../internal/errors/reportDefect.ts"
import type { Peer } from "../../../Protocol.ts"
import type { Failure } from "../paths/stalledConnections.ts"
import {
  type Connection,
  empty,
  ended,
  type EndReason,
  type Handlers,
  type Runtime,
  tickInterval
} from "./connection.ts"
import { inquiryPurpose, type Target, watchPurpose } from "./handshake.ts"
import { RecordType } from "./records.ts"

/** Each side closes a connection that was unused for this many milliseconds. So the opener normally closes it. */
const idleTimeouts = { opened: 60_000, accepted: 120_000 }

/**
 * The number of connections in each group at which the node starts to evict. A new connection then closes the least
 * recently used connection of its group that has no open request.
 */
const capacities = { opened: { protocols: 64, calls: 1024 }, accepted: { protocols: 1024, calls: Infinity } }

/** The memory limit for all accepted connections of the group `protocols`, as a multiple of `maxRequestSize`. */
const maxBufferedRequests = 32

/** Only a connection that buffers more bytes than this starts a check of that limit, which visits all connections. */
const largeBuffer = 64 * 1024

/**
 * Maximum size of a record on a `watch` connection, in bytes. Such a connection only serves to notice the end of a
 * process. The limit is small because even a node that is not a member may open such a connection.
 */
const maxWatchRecordSize = 1024

/** The purposes of the group `protocols`. All others belong to the group `calls`. */
const ownPurposes = ["control", "bulk", inquiryPurpose, watchPurpose]

export interface TableOptions {
  readonly maxRequestSize: number
  readonly drop: (reason: string) => void
  /** Called when the network has failed a connection with a peer whose name is known. */
  readonly onFailed: (peer: Peer, failure: Failure) => void
}

interface Entry {
  readonly connection: Connection
  readonly target: Target
  readonly handlers: Handlers
  readonly side: "opened" | "accepted"
  readonly group: "protocols" | "calls"
  usedAt: number
  /** The time at which bytes last arrived. Only `bulk` connections record it. */
  heardAt: number
}

export const stopped = ended("this node has ended")
const broken = ended("a defect in this node has closed the connection")
const unused = ended("the connection was unused")

export const logDefect = (purpose: string) => (defect: unknown) =>
  Effect.flatMap(ReportDefect, (reportDefect) => {
    reportDefect(`a connection for ${purpose}`, Cause.die(defect))
    return logFailure(`a connection for ${purpose} has a defect`, Cause.die(defect))
  })

export type Table = ReturnType<typeof makeTable>

export const makeTable = (
  { drop, maxRequestSize, onFailed }: TableOptions,
  { fork, schedule }: Pick<Runtime, "fork" | "schedule">,
  now: () => number
) => {
  const entries = new Map<Connection, Entry>()
  /** This latch is open while any connection needs regular calls of `tick`. Otherwise the timer loop sleeps. */
  const active = Latch.makeUnsafe()
  const bytes = { in: 0, out: 0 }
  let isClosed = false

  const runtime: Runtime = {
    fork,
    schedule,
    onBytes: (connection, direction, size) => {
      bytes[direction] += size
      active.openUnsafe()
      const entry = entries.get(connection)
      if (direction === "in" && entry?.target.purpose === "bulk") entry.heardAt = now()
      if (entry === undefined || !isServingProtocols(entry)) return
      // Treat an accepted connection as in use whenever any byte passes, even a keep-alive. The opener may be waiting
      // for a response, and this side does not keep track of open requests.
      connection.wasUsed = true
      if (sizeOf(entry) > largeBuffer) limitMemory()
    }
  }

  const select = (predicate: (entry: Entry) => boolean): Array<Entry> =>
    [...entries.values()].filter((entry) => entry.connection.end === undefined && predicate(entry))

  const entriesOf = ({ address, id }: Peer) => select(({ target }) => target.name === id && target.address === address)

  /** Returns whether requests are open. The handler can be code of a user, so this resets the connection if it throws. */
  const checkBusy = ({ connection, handlers, target }: Entry): boolean => {
    try {
      return handlers.isBusy()
    } catch (defect) {
      fork(logDefect(target.purpose)(defect))
      connection.reset(broken)
      return false
    }
  }

  /** Resets the accepted connection with the largest buffers if all of them together exceed the memory limit. */
  const limitMemory = () => {
    const accepted = select(isServingProtocols)
    if (accepted.reduce((sum, entry) => sum + sizeOf(entry), 0) <= maxBufferedRequests * maxRequestSize) return
    drop("ConnectionsFull")
    accepted.reduce((a, b) => sizeOf(b) > sizeOf(a) ? b : a).connection.reset(ended("it has used too much memory"))
  }

  const add = (connection: Connection, side: Entry["side"], target: Target, handlers: Handlers): Entry => {
    const group = ownPurposes.includes(target.purpose) ? "protocols" : "calls"
    const capacity = capacities[side][group]
    if (entries.size >= capacity) {
      const others = select((entry) => entry.side === side && entry.group === group)
      const idle = others.filter((entry) => entry.handlers.isLasting !== true && !checkBusy(entry))
        .sort((a, b) => a.usedAt - b.usedAt)
      for (const entry of idle.slice(0, Math.max(0, others.length + 1 - capacity))) entry.connection.close(unused)
    }
    const entry: Entry = { connection, side, group, target, handlers, usedAt: now(), heardAt: -Infinity }
    entries.set(connection, entry)
    if (isClosed) connection.close(stopped)
    return entry
  }

  const tick = (entry: Entry) => {
    const { connection, handlers, side } = entry
    if (connection.remote === undefined) return
    const isNeeded = checkBusy(entry)
    if (isNeeded || connection.wasUsed) entry.usedAt = now()
    connection.wasUsed = false
    const unusedFor = now() - entry.usedAt
    // If the connection must stay open without use, send a keep-alive after 30 s instead of 60 s. On an idle node,
    // ticks are 62 s apart. If a tick at 59 s sent nothing, the next one would come at 121 s, but the acceptor may
    // close the connection at 120 s.
    if (handlers.isLasting === true && unusedFor >= idleTimeouts.opened / 2) {
      return connection.send(RecordType.Ping, empty)
    }
    if (unusedFor >= idleTimeouts[side]) return connection.close(unused)
    handlers.onTick?.()
    // In the group `calls`, require signs of life even on an unused connection, because the next call would fail on a
    // dead one.
    if (connection.tick(isNeeded || entry.group === "calls")) active.openUnsafe()
  }

  const tickForever = Effect.gen(function*() {
    while (true) {
      yield* entries.size === 0 ? active.await : Effect.timeoutOption(active.await, idleTimeouts.opened)
      yield* Effect.sleep(tickInterval)
      active.closeUnsafe()
      select(() => true).forEach(tick)
    }
  })

  /** Calls `onFailed` if the network has ended a connection, and not a decision of one of the two nodes. */
  const reportFailure = ({ end, remote }: Connection, { address, name }: Target) => {
    const { kind, problem, reason } = end!
    const hasFailed = kind === "TimedOut" || (kind === "Unreachable" && reason?._tag !== "Mismatch")
    if (hasFailed && name !== undefined) onFailed({ id: name, address }, { wasOpen: remote !== undefined, problem })
  }

  /** Runs `opening`, and then passes each record to the handlers until the connection ends. */
  const run = ({ connection, handlers, target }: Entry, opening: Effect.Effect<void, EndReason, Scope.Scope>) => {
    const onDefect = logDefect(target.purpose)
    const maxSize = target.purpose === watchPurpose ? maxWatchRecordSize : maxRequestSize
    const read = Effect.flatMap(Effect.suspend(() => connection.read(maxSize)), handlers.onRecord)
    return Effect.andThen(opening, Effect.forever(read, { disableYield: true })).pipe(
      handlers.context === undefined ? identity : Effect.provideContext(handlers.context),
      Effect.raceFirst(connection.failure),
      Effect.catchDefect((defect) => Effect.andThen(onDefect(defect), Effect.fail(broken))),
      Effect.catch((end) => Effect.sync(() => connection.reset(end))),
      Effect.scoped,
      Effect.onExit(() => {
        connection.close(stopped)
        entries.delete(connection)
        reportFailure(connection, target)
        return Effect.catchDefect(Effect.suspend(() => handlers.onEnd(connection.end!)), onDefect)
      })
    )
  }

  const close = () => {
    isClosed = true
    for (const { connection } of select(() => true)) connection.close(stopped)
  }

  return { runtime, bytes, select, entriesOf, add, run, tickForever, close, isClosed: () => isClosed }
}

const isServingProtocols = ({ group, side }: Entry): boolean => side === "accepted" && group === "protocols"

const sizeOf = ({ connection }: Entry): number => connection.unread + connection.unsent
