/** The time limits of `TransportSuite`. A test that times out names the missing event, and the rule for the transport. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Scope from "effect/Scope"

const waits = {
  open: {
    event: "the layer of the transport to open",
    duty: "finish its layer without waiting for a peer"
  },
  close: {
    event: "a scope to close",
    duty: "release its resources without waiting for a peer"
  },
  resolve: {
    event: "`resolve` to return",
    duty: "return an IP address unchanged, without a lookup"
  },
  datagram: {
    event: "a datagram to arrive",
    duty: "deliver each datagram to the current listener, with a source address to which the receiver can reply"
  },
  turn: {
    event: "`listen` or `accept` to return",
    duty: "install the new function as soon as the scope of the previous one has closed"
  },
  connection: {
    event: "a connection to open",
    duty: "complete `connect` if the peer has a handler. On a channel, `from` must be the `address` of the sender"
  },
  handlerStart: {
    event: "the handler of a connection to start",
    duty: "call the handler of `accept` at the latest when the first byte arrives"
  },
  handlerEnd: {
    event: "the handler of a connection to end",
    duty: "let a handler return, and interrupt it when the transport closes"
  },
  bytes: {
    event: "the written bytes to arrive",
    duty: "deliver all bytes of a connection in order. A channel must carry messages of up to 257 KiB"
  },
  write: {
    event: "a write to end",
    duty: "complete a write when the peer has read the earlier bytes, and end it when the connection ends"
  },
  echo: {
    event: "a new connection to echo its bytes, or to be refused",
    duty: "connect to each open transport, including itself and a new transport at the address of a closed one. "
      + "On a channel, `from` must be the `address` of the sender"
  },
  end: {
    event: "a read or a write to fail with a `SocketCloseError`",
    duty: "tell both ends when a connection closes or is reset, also if a whole transport closes. "
      + "A channel must still deliver the messages that it has sent before it closes"
  },
  addressInUse: {
    event: "a second transport at the same address to fail",
    duty: "fail its layer with a `TransportError` whose reason is `AddressInUse`"
  },
  unreachable: {
    event: "`connect` to fail at an address without a transport",
    duty: "fail with `Unreachable`. On a channel, `send` must fail if the peer refuses, has closed or does not exist"
  },
  tooLarge: {
    event: "a large datagram to be refused",
    duty: "return `TooLarge` for a datagram above the `maxDatagramSize` that the test has asked for"
  },
  closed: {
    event: "an operation of a closed transport to fail",
    duty: "fail pending and new operations with `Closed`"
  },
  healthyPeer: {
    event: "a healthy peer to answer, while another peer is unresponsive",
    duty: "send to each peer independently, so that a dial or a write that waits delays no other peer"
  }
}

/** The name of something that a test can wait for. */
export type Wait = keyof typeof waits

export const dutyOf = (wait: Wait): string => `The transport must ${waits[wait].duty}.`

const timedOut = (wait: Wait, seconds: number) =>
  new Cause.TimeoutError(`The test waited ${seconds} s for ${waits[wait].event}. ${dutyOf(wait)}`)

/** Adds a time limit. Every operation of a correct transport takes less than 4 s in these tests. */
export const waitFor = <A, E, R>(wait: Wait, effect: Effect.Effect<A, E, R>) =>
  Effect.timeoutOrElse(effect, { duration: "4 seconds", orElse: () => Effect.fail(timedOut(wait, 4)) })

/** Adds a time limit that ends in a defect, so that the effect keeps its type. */
export const orDieAfter = <A, E, R>(wait: Wait, effect: Effect.Effect<A, E, R>, seconds: number) =>
  Effect.timeoutOrElse(effect, { duration: `${seconds} seconds`, orElse: () => Effect.die(timedOut(wait, seconds)) })

/** Closes a scope with a time limit. The finalizers run in another fiber, because nothing can interrupt them. */
export const close = (scope: Scope.Closeable) =>
  Effect.flatMap(
    Effect.forkDetach(Scope.close(scope, Exit.void), { startImmediately: true }),
    (closing) => waitFor("close", Fiber.join(closing))
  )
