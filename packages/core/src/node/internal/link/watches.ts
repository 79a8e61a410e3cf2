/**
 * Connections that only show whether the process of a member still exists: see `DirectoryContext.watch`.
 *
 * They carry no messages, because a firewall that rejects TCP answers any byte with a reset. That reset would look like
 * the end of the process.
 */
import * as Effect from "effect/Effect"
import { constFalse } from "effect/Function"
import type { WatchEvent } from "../../Directory.ts"
import type { Peer, Timer } from "../../Protocol.ts"
import { type Connection, empty, type End, ended } from "./connection.ts"
import type { Connections } from "./connections.ts"
import { watchPurpose } from "./handshake.ts"
import { RecordType } from "./records.ts"

/** Maximum number of accepted watches. Their openers can be strangers, which must not displace other connections. */
const maxAccepted = 32

const unwatched = ended("it is no longer watched")
const stopping = ended("it is stopping")

/** The acceptor sends an empty `Data` record when the connection opens, and a second one before its node stops. */
const signal = (connection: Connection) => connection.send(RecordType.Data, empty)

export class Watches {
  readonly #connections: Connections
  readonly #opened = new Set<Connection>()

  constructor(connections: Connections) {
    this.#connections = connections
    connections.servers.set(watchPurpose, {
      check: () =>
        Effect.sync(() => connections.accepted(watchPurpose).length < maxAccepted ? undefined : "ConnectionsFull"),
      accept: (connection) => {
        signal(connection)
        return { isBusy: constFalse, onRecord: () => Effect.void, onEnd: () => Effect.void }
      }
    })
  }

  watch({ address, id }: Peer, onEvent: (event: WatchEvent) => void): Timer {
    let isOpen = false
    const eventOf = ({ isAbsent, kind }: End): WatchEvent =>
      isAbsent === true ? "Refused" : isOpen && kind === "Lost" && !connection.awaitsAnswer ? "Closed" : "Failed"
    const connection: Connection = this.#connections.open(
      { address, name: id, purpose: watchPurpose },
      {
        isBusy: constFalse,
        isLasting: true,
        onRecord: () =>
          Effect.sync(() => {
            if (isOpen) return connection.close(stopping)
            isOpen = true
            // otherwise the next tick would answer with a `Pong`, and a reset could follow that unexpectedly
            connection.send(RecordType.Ping, empty)
            onEvent("Opened")
          }),
        onEnd: (end) => Effect.sync(() => void (this.#opened.delete(connection) && onEvent(eventOf(end))))
      }
    )
    this.#opened.add(connection)
    return { cancel: () => this.#cancel(connection) }
  }

  #cancel(connection: Connection): void {
    if (this.#opened.delete(connection)) connection.close(unwatched)
  }

  /** Ends all watches of this node. */
  cancelAll(): void {
    for (const connection of this.#opened) this.#cancel(connection)
  }

  /** Tells the watchers of this node that it stops on purpose. They may not have heard of its leave yet. */
  release(): void {
    for (const connection of this.#connections.accepted(watchPurpose)) {
      signal(connection)
      connection.close(stopping)
    }
  }
}
