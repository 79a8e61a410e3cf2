/** The implementation of `Transport.fromMessages`. */
import * as Deferred from "effect/Deferred"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as FiberSet from "effect/FiberSet"
import * as Queue from "effect/Queue"
import * as Random from "effect/Random"
import * as Stream from "effect/Stream"
import type { Address } from "../../Address.ts"
import type { DatagramReceiver, Handler, MessageChannel, Transport } from "../../Transport.ts"
import { Exclusive } from "../base/exclusive.ts"
import {
  Closed,
  Refused,
  TimedOut,
  TooLarge,
  TransportError,
  type TransportErrorReason,
  Unreachable
} from "../base/transportError.ts"

/*
 * A message has a header of 11 bytes: one byte for its kind, and ten bytes for the id of a request. In a datagram, the
 * id is zero.
 *
 * The id begins with 6 random bytes, which are different for each transport. This prefix lets a restarted node ignore
 * responses that were meant for its previous process.
 */
const headerSize = 11
const kinds = { datagram: 0, request: 1, response: 2, refusal: 3, tooLarge: 4, cancel: 5 } as const
type Kind = typeof kinds[keyof typeof kinds]

/**
 * Maximum number of messages that wait to be sent. `maxHandled` is the maximum number of requests that are handled at
 * the same time.
 */
const maxWaiting = 4096
const maxHandled = 1024

interface Outgoing {
  readonly to: Address
  readonly message: Uint8Array
  /** Called with the error if the underlying channel fails. */
  readonly onFailure?: ((cause: unknown) => void) | undefined
}

/** An incoming request that this transport is handling. */
interface Handled {
  readonly from: Address
  readonly id: Uint8Array
  fiber?: Fiber.Fiber<void>
}

const encode = (kind: Kind, id: Uint8Array, payload: Uint8Array): Uint8Array => {
  const message = new Uint8Array(headerSize + payload.length)
  message[0] = kind
  message.set(id, 1)
  message.set(payload, headerSize)
  return message
}

const none = new Uint8Array(0)
const noId = new Uint8Array(headerSize - 1)

const fail = (reason: TransportErrorReason): Effect.Effect<never, TransportError> =>
  Effect.fail(new TransportError({ reason }))

const closed = Effect.suspend(() => fail(new Closed({})))

export const make = Effect.fnUntraced(function*<E>(options: Required<MessageChannel<E>>) {
  const { address, maxDatagramSize, maxExchangeSize } = options
  const requestTimeout = Duration.fromInputUnsafe(options.requestTimeout)
  const random = yield* Random.Random
  const session = Array.from({ length: 6 }, () => Math.floor(random.nextDoubleUnsafe() * 256))
  const outgoing = yield* Queue.dropping<Outgoing>(maxWaiting)
  const receiver = new Exclusive<DatagramReceiver, TransportError>(closed)
  const server = new Exclusive<(from: Address, id: Uint8Array, request: Uint8Array) => void, TransportError>(closed)
  /** Outgoing requests that are waiting for a response. The key contains the peer and the id of the request. */
  const requests = new Map<string, Deferred.Deferred<Uint8Array, TransportError>>()
  /** Requests from peers that this transport is handling. The key contains the peer and the id of the request. */
  const handled = new Map<string, Handled>()
  let count = 0
  let isClosed = false

  const nextId = (): Uint8Array => {
    const id = new Uint8Array(headerSize - 1)
    id.set(session)
    new DataView(id.buffer).setUint32(session.length, count++)
    return id
  }
  const keyOf = (peer: Address, id: Uint8Array): string => `${peer} ${id.join()}`

  const close = (): void => {
    isClosed = true
    receiver.close()
    server.close()
    for (const request of requests.values()) Deferred.doneUnsafe(request, closed)
  }

  /** Interrupts all handlers, and refuses the requests that they were handling. */
  const refuseAll = Effect.suspend(() =>
    Effect.forEach([...handled.values()], ({ fiber, from, id }) => {
      fiber?.interruptUnsafe()
      return Effect.ignore(options.send(from, encode(kinds.refusal, id, none)))
    }, { discard: true })
  )

  const post = (to: Address, kind: Kind, id: Uint8Array, payload: Uint8Array = none): boolean =>
    Queue.offerUnsafe(outgoing, { to, message: encode(kind, id, payload) })

  const received = (from: Address, message: Uint8Array): void => {
    const id = message.slice(1, headerSize)
    const payload = message.slice(headerSize)
    const finish = (result: Effect.Effect<Uint8Array, TransportError>) => {
      const request = requests.get(keyOf(from, id))
      if (request !== undefined) Deferred.doneUnsafe(request, result)
    }
    switch (message[0]) {
      case kinds.datagram:
        return receiver.current?.(from, payload)
      case kinds.request: {
        if (server.current === undefined || payload.length > maxExchangeSize) post(from, kinds.refusal, id)
        else server.current(from, id, payload)
        return
      }
      case kinds.cancel:
        return handled.get(keyOf(from, id))?.fiber?.interruptUnsafe()
      case kinds.response:
        return finish(
          payload.length <= maxExchangeSize
            ? Effect.succeed(payload)
            : fail(new TooLarge({ what: "answer", size: payload.length, limit: maxExchangeSize }))
        )
      case kinds.tooLarge: {
        const size = payload.length === 4 ? new DataView(payload.buffer).getUint32(0) : maxExchangeSize + 1
        return finish(fail(new TooLarge({ what: "answer", size, limit: maxExchangeSize })))
      }
      case kinds.refusal:
        return finish(fail(new Refused({ address: from })))
    }
  }

  yield* Queue.take(outgoing).pipe(
    Effect.flatMap(({ message, onFailure, to }) =>
      options.send(to, message).pipe(
        Effect.catch((cause) => Effect.sync(() => onFailure?.(cause))),
        Effect.catchDefect((defect) => Effect.sync(() => onFailure?.(defect)))
      )
    ),
    Effect.forever,
    Effect.forkScoped
  )
  yield* options.messages.pipe(
    Stream.runForEach(([from, message]) => Effect.sync(() => received(from, message))),
    Effect.tapCause((cause) => Effect.logError("the channel of a transport failed", cause)),
    Effect.exit,
    Effect.andThen(Effect.sync(close)),
    Effect.forkScoped({ startImmediately: true })
  )
  yield* Effect.addFinalizer(() => Effect.andThen(refuseAll, Effect.sync(close)))

  const transport: Transport["Service"] = {
    address,
    maxDatagramSize,
    maxExchangeSize,
    resolve: (address) => Effect.succeed([address]),

    send: (to, datagram) => {
      if (isClosed) return new Closed({})
      if (datagram.length > maxDatagramSize) {
        return new TooLarge({ what: "datagram", size: datagram.length, limit: maxDatagramSize })
      }
      post(to, kinds.datagram, noId, datagram)
      return undefined
    },

    listen: (receive) => receiver.hold(receive),

    exchange: (to, request) =>
      Effect.suspend(() => {
        if (isClosed) return closed
        if (request.length > maxExchangeSize) {
          return fail(new TooLarge({ what: "request", size: request.length, limit: maxExchangeSize }))
        }
        const id = nextId()
        const key = keyOf(to, id)
        const response = Deferred.makeUnsafe<Uint8Array, TransportError>()
        requests.set(key, response)
        const isQueued = Queue.offerUnsafe(outgoing, {
          to,
          message: encode(kinds.request, id, request),
          onFailure: (cause) => Deferred.doneUnsafe(response, fail(new Unreachable({ address: to, cause })))
        })
        if (!isQueued) Deferred.doneUnsafe(response, fail(new Unreachable({ address: to })))
        return Deferred.await(response).pipe(
          Effect.onInterrupt(() => Effect.sync(() => post(to, kinds.cancel, id))),
          Effect.timeoutOrElse({ duration: requestTimeout, orElse: () => fail(new TimedOut({ address: to })) }),
          Effect.ensuring(Effect.sync(() => requests.delete(key)))
        )
      }),

    serve: Effect.fnUntraced(function*(handler: Handler) {
      const run = yield* FiberSet.makeRuntime<never, void, never>()
      const respond = (to: Address, id: Uint8Array, response: Uint8Array | undefined): void => {
        if (response === undefined) post(to, kinds.refusal, id)
        else if (response.length <= maxExchangeSize) post(to, kinds.response, id, response)
        else {
          const size = new Uint8Array(4)
          new DataView(size.buffer).setUint32(0, response.length)
          post(to, kinds.tooLarge, id, size)
        }
      }
      const serve = (from: Address, id: Uint8Array, request: Uint8Array): void => {
        if (handled.size >= maxHandled) return respond(from, id, undefined)
        const key = keyOf(from, id)
        const entry: Handled = { from, id }
        handled.set(key, entry)
        // start the handler in a new task, so that `entry.fiber` is set before the handler runs
        const answer = Effect.andThen(Effect.yieldNow, Effect.suspend(() => handler(from, request)))
        entry.fiber = run(
          Effect.timeout(answer, requestTimeout).pipe(
            Effect.onExit((exit) =>
              Effect.sync(() => {
                if (handled.delete(key)) respond(from, id, Exit.isSuccess(exit) ? exit.value : undefined)
              })
            ),
            Effect.exit,
            Effect.asVoid
          )
        )
      }
      yield* server.hold(serve)
    })
  }
  return transport
})
