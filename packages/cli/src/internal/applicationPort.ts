/**
 * Finds the server of the application in a process that the command `dev` has started.
 *
 * Each process gets its own port in the variable `PORT`. But a program can ignore that variable, and it can have several
 * servers, such as one for metrics. So `dev` uses the server on `PORT` if there is one, and otherwise the first server that
 * logs its address.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Net from "node:net"
import { linkIn, serve, type Target, targetOf } from "./sharedPort.ts"

/**
 * The range in which the search for free ports begins. It is below the ports that the system hands out by itself.
 * Otherwise a node or an outgoing connection could take a port before its server has started.
 */
const searchRange = { from: 10_100, to: 20_000 }

/** A connection to this name tries both 127.0.0.1 and ::1, so a server may listen on either. */
const localhost = "localhost"

const isListening = (port: number): Effect.Effect<boolean> =>
  Effect.callback<boolean>((resume, signal) => {
    const socket = Net.connect({ host: localhost, port, signal })
    socket.on("error", () => resume(Effect.succeed(false)))
    socket.once("connect", () => {
      socket.destroy()
      resume(Effect.succeed(true))
    })
  }).pipe(Effect.timeoutOrElse({ duration: "1 second", orElse: () => Effect.succeed(false) }))

/**
 * Returns the first of `count` adjacent free ports, or fails after 100 tries. The port 0 would not do for `PORT`, because
 * many programs log the value of that variable as their address, or replace 0 with their default.
 */
export const findFreePorts = (count: number) =>
  Effect.gen(function*() {
    const first = yield* Random.nextIntBetween(searchRange.from, searchRange.to)
    for (let port = first; port < first + count; port++) {
      // Listen on the port for a moment, with a proxy that has no targets. This fails if the port is taken.
      yield* Effect.scoped(serve(port, () => []))
    }
    return first
  }).pipe(Effect.retry({ times: 100 }))

export class ApplicationPort {
  /** The value of `PORT`. */
  readonly assigned: number
  /** The URL of the server, such as `http://localhost:3000`, as soon as one is known. */
  link: string | undefined

  constructor(assigned: number) {
    this.assigned = assigned
  }

  /** Where `dev` forwards connections to. */
  get target(): Target {
    const logged = this.link === undefined ? undefined : targetOf(this.link)
    return logged ?? { host: localhost, port: this.assigned }
  }

  #isOnAssignedPort(link: string | undefined): boolean {
    return link !== undefined && targetOf(link)?.port === this.assigned
  }

  /** Keeps the first URL, unless a later one is the first that has the port of `PORT`. */
  #adoptIfBetter(link: string): void {
    if (this.#isOnAssignedPort(this.link)) return
    if (this.link === undefined || this.#isOnAssignedPort(link)) this.link = link
  }

  /** Looks for the address of a server in a line of the log. */
  readLine(line: string): void {
    const link = linkIn(line)
    if (link !== undefined) this.#adoptIfBetter(link)
  }

  /** Looks for a server on `PORT` that has not logged its address. */
  readonly probe: Effect.Effect<void> = Effect.gen({ self: this }, function*() {
    if (this.#isOnAssignedPort(this.link)) return
    const hasServer = yield* isListening(this.assigned)
    if (hasServer) this.#adoptIfBetter(`http://${localhost}:${this.assigned}`)
  })

  /** Repeats `probe` until it is interrupted, because a server can start long after its node. */
  readonly keepProbing: Effect.Effect<never> = Effect.forever(Effect.delay(this.probe, "1 second"))
}
