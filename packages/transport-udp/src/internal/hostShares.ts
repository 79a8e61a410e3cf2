/**
 * Limits the number of incoming connections, and shares this limit fairly between the remote hosts.
 *
 * A single host may use the whole capacity while no other host needs it. Above the limit, the caller first gets the
 * chance to close an unfinished handshake. If there is none, the host with the most connections loses its newest one.
 */
export class HostShares<A> {
  readonly #capacity: number
  /** The connections of each host, oldest first. */
  readonly #hosts = new Map<string, Array<A>>()
  size = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  /**
   * Adds a connection. Above the limit, removes and returns the connection to close, which can be the new one.
   *
   * @param makeRoom called above the limit. Returns true if it has begun to close another connection
   */
  add(host: string, connection: A, makeRoom: () => boolean): A | undefined {
    const own = this.#hosts.get(host) ?? []
    own.push(connection)
    this.#hosts.set(host, own)
    if (++this.size <= this.#capacity || makeRoom()) return undefined
    const [busiest, connections] = [...this.#hosts].reduce((a, b) => b[1].length > a[1].length ? b : a, [host, own])
    const newest = connections.at(-1)!
    this.delete(busiest, newest)
    return newest
  }

  delete(host: string, connection: A): void {
    const connections = this.#hosts.get(host) ?? []
    const index = connections.lastIndexOf(connection)
    if (index < 0) return
    connections.splice(index, 1)
    this.size--
    if (connections.length === 0) this.#hosts.delete(host)
  }
}
