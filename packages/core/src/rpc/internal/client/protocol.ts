/**
 * The client side of `MemberRpc`: Effect's RPC messages on a connection to one member.
 *
 * Effect's `makeProtocolSocket` does not fit here. It connects before the first call, reconnects without a call, and
 * fails new calls with an old error while it waits to reconnect.
 */
import * as Effect from "effect/Effect"
import { constVoid } from "effect/Function"
import * as RpcClient from "effect/rpc/RpcClient"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import type { FromClientEncoded, FromServerEncoded, RequestEncoded } from "effect/rpc/RpcMessage"
import type * as RpcSerialization from "effect/rpc/RpcSerialization"
import type { Address } from "../../../Address.ts"
import type { Connection, EndReason } from "../../../node/Connection.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { codecsOf, encode, maxSize, purposeOf, type Serialization, tooLarge } from "../connection.ts"
import * as Notices from "../notices.ts"
import * as CallErrors from "./callErrors.ts"

/** A request that was sent, and has no answer yet. */
interface OpenRequest extends CallErrors.Call {
  /** The id of the `RpcClient` that has sent the request. */
  readonly clientId: number
  /** The position of the request among all requests of its connection, from 1. */
  readonly position: number
}

/** The state of the client on one connection. */
interface ConnectionState {
  readonly connection: Connection
  readonly parser: RpcSerialization.Parser
  /** The open requests, by their ids. */
  readonly requests: Map<string | number, OpenRequest>
  /** The number of requests that the client has sent on this connection. */
  sent: number
  /** Whether the server has said that it stops or is not ready, and so ignores further requests. */
  isServerStopping: boolean
  /** Whether the server has given a call back, and so waits for the client to close the connection. */
  hasReturnedCalls: boolean
}

const serverStops: EndReason = { kind: "Refused", problem: "its server is stopping, or not ready yet" }

/**
 * Returns the end of the warning that calls do not reach an address. Leaves out what that warning has already said, so
 * "10.0.0.2:7946 cannot be reached: ECONNREFUSED" becomes ": ECONNREFUSED".
 */
const describeCause = (problem: string, address: Address): string => {
  const repetition = `${address} cannot be reached`
  return problem.startsWith(repetition) ? problem.slice(repetition.length) : `: ${problem.replace(address, "it")}`
}

const asMovable = (request: RequestEncoded): RequestEncoded => ({
  ...request,
  headers: [...request.headers, [Notices.movableHeader, ""]]
})

const confirmReturnsIfIdle = ({ connection, hasReturnedCalls, requests }: ConnectionState): void => {
  if (hasReturnedCalls && requests.size === 0) connection.close(serverStops.problem)
}

/** The operations that our clients need in addition to Effect's protocol. */
interface Controls {
  readonly reset: (problem: string) => Effect.Effect<void>
  /** Opens a connection, unless one is open. The result is `Failed` only if the network or the member does not work. */
  readonly tryToConnect: Effect.Effect<"Answered" | "Failed" | "Gone">
}

const isNetworkFailure = ({ kind }: EndReason): boolean => kind === "TimedOut" || kind === "Unreachable"

/** Calls `onUnreachable` each time that a connection to a live member fails. */
export const make = (
  member: string,
  endpoint: string,
  serialization: Serialization,
  onUnreachable: () => void = constVoid
) =>
  // The cast restores the controls. `Protocol.make` keeps additional fields at run time, but omits them from its type.
  Effect.map(
    makeProtocol(member, endpoint, serialization, onUnreachable),
    (protocol) => protocol as typeof protocol & Controls
  )

const makeProtocol = (member: string, endpoint: string, serialization: Serialization, onUnreachable: () => void) =>
  RpcClient.Protocol.make(Effect.fnUntraced(function*(respond, clientIds) {
    const node = yield* LocalNode
    let current: ConnectionState | undefined

    /** Returns the address of the member while it is live. The member can be the node itself. */
    const liveAddress = () => member === node.id ? node.address : node.members.get(member)?.address

    /** Fails each open request for which `errorOf` returns an error. */
    const failRequests = (
      { requests }: ConnectionState,
      errorOf: (request: OpenRequest) => RpcClientError | undefined
    ) =>
      Effect.forEach([...requests], ([requestId, request]) => {
        const error = errorOf(request)
        return error === undefined ? Effect.void : failRequest(requests, requestId, request, error)
      }, { discard: true })

    const failRequest = (
      requests: ConnectionState["requests"],
      requestId: string | number,
      { clientId }: OpenRequest,
      error: RpcClientError
    ) => {
      requests.delete(requestId)
      return respond(clientId, { _tag: "ClientProtocolError", error, requestIds: [requestId] })
    }

    const onNotice = (state: ConnectionState, notice: Notices.Notice) => {
      if (notice._tag === "Stopping") {
        state.isServerStopping = true
        return failRequests(
          state,
          (request) =>
            request.position > notice.accepted ? CallErrors.notCalled(request, endpoint, serverStops) : undefined
        )
      }
      if (notice._tag === "Returned") state.hasReturnedCalls = true
      const request = state.requests.get(notice.requestId)
      if (request === undefined) return Effect.void
      const error = notice._tag === "Returned"
        ? CallErrors.returned(request, endpoint, notice.problem)
        : CallErrors.refused(request, notice.problem)
      return failRequest(state.requests, notice.requestId, request, error)
    }

    const deliver = (state: ConnectionState, response: FromServerEncoded) => {
      const notice = Notices.fromMessage(response)
      if (notice !== undefined) return onNotice(state, notice)
      const { requests } = state
      if (!("requestId" in response)) {
        if (response._tag === "Defect") requests.clear()
        return Effect.forEach([...clientIds], (clientId) => respond(clientId, response), { discard: true })
      }
      const clientId = requests.get(response.requestId)?.clientId
      if (clientId === undefined) return Effect.void
      if (response._tag === "Exit") requests.delete(response.requestId)
      return respond(clientId, response)
    }

    const receive = (state: ConnectionState, bytes: Uint8Array) => {
      try {
        const responses = state.parser.decode(bytes) as ReadonlyArray<FromServerEncoded>
        const delivered = Effect.forEach(responses, (response) => deliver(state, response), { discard: true })
        return Effect.map(delivered, () => confirmReturnsIfIdle(state))
      } catch (cause) {
        return Effect.andThen(
          failRequests(state, (request) => CallErrors.unreadableAnswer(request, cause)),
          Effect.sync(() => state.connection.reset("it has sent an invalid response"))
        )
      }
    }

    const connect = (address: Address): ConnectionState => {
      const requests: ConnectionState["requests"] = new Map()
      const connection: Connection = node.connectUnsafe(
        { id: member, address },
        purposeOf(endpoint),
        {
          isBusy: () => requests.size > 0,
          onData: (bytes) => receive(state, bytes),
          onEnd: (end) => {
            const { problem } = end
            if (isNetworkFailure(end) && liveAddress() === address) {
              onUnreachable()
              // Only log the failure, because it does not show the cause. The link layer reports blocked connections.
              node.warn(
                `link to ${member}`,
                `calls from ${node.id} do not reach the member ${member} at ${address}${
                  describeCause(problem, address)
                }. ` +
                  "Check that process, and the network between the two nodes"
              )
            }
            return failRequests(state, (request) => CallErrors.lost(request, problem))
          }
        }
      )
      const parser = serialization.makeUnsafe()
      const state = { connection, requests, parser, sent: 0, isServerStopping: false, hasReturnedCalls: false }
      return state
    }

    const connectionTo = (address: Address): ConnectionState => {
      if (current?.connection.peer.address !== address) current?.connection.reset("it has restarted at another address")
      // Leave a stopping server after its last answer, because a new server may have replaced it by now.
      if (current?.isServerStopping === true && current.requests.size === 0) {
        current.connection.close(serverStops.problem)
      }
      if (current === undefined || current.connection.end !== undefined) current = connect(address)
      return current
    }

    const call = (clientId: number, request: RequestEncoded, attempt: CallErrors.Attempt | undefined) => {
      const { tag } = request
      const notCalled = (end: EndReason) => Effect.fail(CallErrors.notCalled({ tag, member }, endpoint, end))
      const address = liveAddress()
      if (address === undefined) return notCalled({ kind: "Ended", problem: "it is not a live member of the cluster" })
      const state = connectionTo(address)
      const { connection, parser, requests } = state
      return connection.whenWritable(() => {
        if (state.isServerStopping) return notCalled(serverStops)
        if (connection.end !== undefined) return notCalled(connection.end)
        const bytes = encode(parser, attempt?.isMovable === true ? asMovable(request) : request)
        if (bytes.length > maxSize) return Effect.fail(CallErrors.notSent({ tag, member }, tooLarge(bytes.length)))
        state.sent++
        requests.set(request.id, { tag, member, clientId, position: state.sent })
        if (attempt !== undefined) attempt.isSent = true
        connection.writeUnsafe(bytes)
        return Effect.void
      })
    }

    /**
     * Sends a message that is not a request, such as an ack or an interrupt. It does not wait until the connection is
     * writable. The send buffer still stays bounded, because each ack or interrupt belongs to a sent request.
     */
    const signal = (message: Exclude<FromClientEncoded, RequestEncoded>) => {
      if (current === undefined) return
      if ("requestId" in message && !current.requests.has(message.requestId)) return
      if (message._tag === "Interrupt") current.requests.delete(message.requestId)
      current.connection.writeUnsafe(encode(current.parser, message))
      confirmReturnsIfIdle(current)
    }

    const controls: Controls = {
      reset: (problem) => Effect.sync(() => current?.connection.reset(problem)),
      tryToConnect: Effect.gen(function*() {
        const address = liveAddress()
        if (address === undefined) return "Gone"
        const { connection } = connectionTo(address)
        yield* connection.whenWritable(() => Effect.void)
        return connection.end !== undefined && isNetworkFailure(connection.end) ? "Failed" : "Answered"
      })
    }
    yield* Effect.addFinalizer(() => controls.reset(CallErrors.clientClosed.problem))

    return {
      ...controls,
      send: (clientId, message) =>
        message._tag === "Request"
          ? Effect.withFiber((fiber) => call(clientId, message, fiber.getRef(CallErrors.CurrentAttempt)))
          : Effect.sync(() => signal(message)),
      supportsAck: true,
      supportsTransferables: false,
      codecFor: codecsOf(serialization)
    }
  }))
