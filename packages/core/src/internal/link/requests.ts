/** Sends requests to peers, and looks up host names. Other parts of a node never wait for the network. */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import type { Address } from "../../Address.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import type { Transport, TransportError } from "../../Transport.ts"
import { type AnyMessage, codecOf } from "../base/codec.ts"
import type { Counters } from "../base/counters.ts"
import { assemble, clusterHash, clusterOf, decodeSingle, describeForeignVersion, versionOf } from "../base/frame.ts"
import type { ExchangeSizes } from "./exchangeSizes.ts"
import type { Link, Request } from "./link.ts"
import { encodeMessage, Message } from "./messages.ts"
import { decodeFor, encodeFor } from "./routes.ts"

/** Up to `waitingRequests * maxExchanges` requests can wait in the queue for a free slot. */
const waitingRequests = 8

/** The maximum duration of a lookup. The membership protocol looks up the name again later. */
const lookupTimeout = "10 seconds"

/** A lookup of a host name for a state machine. */
export interface Lookup {
  readonly name: Address
  readonly onResolved: (addresses: ReadonlyArray<Address>, problem: string) => void
}

const cookieOf = (bytes: Uint8Array): Message | undefined => {
  const message = codecOf(Message).decode(bytes)
  return message?._tag === "Cookie" ? message : undefined
}

interface Options {
  readonly id: string
  /** The name of the cluster. */
  readonly cluster: string
  readonly maxExchanges: number
  readonly transport: Transport["Service"]
  readonly link: Link
  readonly counters: Counters
  readonly exchangeSizes: ExchangeSizes
  /** Runs a state machine's callback in a later step. */
  readonly callback: (callback: () => void) => Effect.Effect<void>
  /** Logs a warning, at most one per minute for each subject. */
  readonly warn: (subject: string, text: string) => void
}

interface Outcome {
  readonly response: AnyMessage | undefined
  readonly problem: string
}

const failed = (problem: string): Outcome => ({ response: undefined, problem })

/**
 * Returns the cluster name in an `OtherCluster` response. Returns undefined if the name does not match the hash in the
 * frame.
 */
const refusingCluster = (response: Uint8Array): string | undefined => {
  const cluster = clusterOf(response)
  const { messages: [message] } = decodeSingle(cluster, response, codecOf(Message))
  return message?._tag === "OtherCluster" && clusterHash(message.cluster) === cluster ? message.cluster : undefined
}

/** Runs an effect, and returns `onFailure` if the transport fails or has a defect. */
const guarded = <A>(effect: Effect.Effect<A, TransportError>, what: string, onFailure: (problem: string) => A) =>
  effect.pipe(
    Effect.catch((error) => Effect.succeed(onFailure(error.message))),
    Effect.catchCause((cause) =>
      Cause.hasInterrupts(cause)
        ? Effect.failCause(cause)
        : Effect.as(Effect.logError(`${what} broke the transport`, cause), onFailure("it broke this node's transport"))
    )
  )

export const make = Effect.fnUntraced(function*(options: Options) {
  const { callback, counters, exchangeSizes, link, transport, warn } = options
  const clock = yield* Clock.Clock
  const now = (): number => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000
  const permits = yield* Semaphore.make(options.maxExchanges)
  const cluster = clusterHash(options.cluster)
  let open = 0

  const exchange = Effect.fn("gossip.exchange")(function*({ message, protocol, recipient, to }: Request) {
    yield* Effect.annotateCurrentSpan({ node: options.id, to, kind: message._tag })
    // copy the message, because the encoder reuses its buffer
    const encoded = encodeFor(protocol, message).slice()
    const bytes = exchangeSizes.answer(to)
    const self = protocol.accepts === "Anyone" ? undefined : { id: options.id, address: transport.address }
    const limit = self !== undefined || bytes < transport.maxExchangeSize
      ? [encodeMessage({ _tag: "AnswerLimit", bytes, ...self })]
      : []
    const frame = assemble(cluster, [...limit, encoded], recipient)
    counters.add(GossipMetrics.exchangeBytes, { direction: "out" }, frame.length)
    const route = link.paths.senders.route(to)
    const startedAt = now()
    const response = yield* Effect.tapError(
      transport.exchange(route, frame),
      () => Effect.sync(() => exchangeSizes.failed(to, frame.length, now() - startedAt))
    )
    exchangeSizes.succeeded(to, frame.length, response.length, now() - startedAt)
    counters.add(GossipMetrics.exchangeBytes, { direction: "in" }, response.length)
    const { dropped, messages } = decodeSingle(cluster, response, {
      decode: (bytes) => decodeFor(protocol, bytes) ?? cookieOf(bytes)
    })
    for (const reason of dropped) counters.count(GossipMetrics.drops, "reason", reason)
    if (messages.length === 1) {
      link.paths.connected(route)
      return { response: messages[0], problem: "" }
    }
    if (dropped.includes("ForeignVersion")) {
      const problem = describeForeignVersion(versionOf(response))
      warn(`version of ${to}`, `${to} refused this node: ${problem}`)
      return failed(problem)
    }
    const other = dropped.includes("ForeignCluster") ? refusingCluster(response) : undefined
    if (other === undefined) return failed(`its response was not understood: ${dropped.join(", ")}`)
    const problem = `it belongs to the cluster "${other}", and this node to "${options.cluster}"`
    warn(
      `cluster of ${to}`,
      `${to} refused this node: ${problem}. Give both the same \`cluster\`, or remove the address from the seeds`
    )
    return failed(problem)
  })

  return {
    /**
     * Sends a request, and runs its callback in a later step. If too many requests are waiting, the newest one fails
     * immediately.
     */
    send: (request: Request): Effect.Effect<void> => {
      if (open >= options.maxExchanges * (1 + waitingRequests)) {
        return callback(() => request.onResponse(undefined, "too many requests are open"))
      }
      open++
      return guarded<Outcome>(permits.withPermit(exchange(request)), "a request", failed).pipe(
        Effect.flatMap(({ problem, response }) => {
          counters.add(GossipMetrics.exchanges, {
            direction: "out",
            result: response === undefined ? "failed" : "answered"
          })
          return callback(() => request.onResponse(response, problem))
        }),
        Effect.onExit(() => Effect.sync(() => open--))
      )
    },

    /** Looks up a name, and runs its callback in a later step. */
    resolve: ({ name, onResolved }: Lookup): Effect.Effect<void> =>
      guarded(
        Effect.timeoutOrElse(Effect.map(transport.resolve(name), (addresses) => ({ addresses, problem: "" })), {
          duration: lookupTimeout,
          orElse: () => Effect.succeed({ addresses: [], problem: "the name service did not respond in time" })
        }),
        `the lookup of ${name}`,
        (problem) => ({ addresses: [], problem })
      ).pipe(
        Effect.flatMap(({ addresses, problem }) => callback(() => onResolved(addresses, problem)))
      )
  }
})
