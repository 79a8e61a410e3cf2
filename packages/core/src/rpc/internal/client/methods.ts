/** Builds the object that an application calls, with one method for each RPC of a group. */
import type * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcClient from "effect/rpc/RpcClient"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as Stream from "effect/Stream"
import { isStreamRpc } from "../connection.ts"

/** The number of elements that the queue of a stream holds, as in Effect's own client. */
const defaultStreamBufferSize = 16

export type Once = Effect.Effect<unknown, RpcClientError>
export type Streamed = Stream.Stream<unknown, RpcClientError>

/** The options of a call that we read. Effect's client also gets all others. */
interface CallOptions {
  readonly asQueue?: boolean
  readonly discard?: boolean
  readonly streamBufferSize?: number
}

/** The arguments of one method. */
export interface Request {
  readonly tag: string
  readonly payload: unknown
  readonly options: CallOptions | undefined
}

/** Sends requests to one member, or to a member of a pool. */
export interface Sender {
  readonly once: (request: Request) => Once
  readonly stream: (request: Request) => Streamed
}

/** The result is a plain object, because its user may change or freeze it. */
export const toMethods = <Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  sender: Sender
): RpcClient.RpcClient<Rpcs, RpcClientError> => {
  const methods: Record<string, unknown> = {}
  for (const [tag, rpc] of group.requests) {
    methods[tag] = (payload: unknown, options?: CallOptions) => {
      if (!isStreamRpc(rpc)) return sender.once({ tag, payload, options })
      const stream = sender.stream({ tag, payload, options: { ...options, asQueue: false } })
      if (options?.asQueue !== true) return stream
      // Fill the queue from the stream, so that both have the same errors.
      return Stream.toQueue(stream, { capacity: options.streamBufferSize ?? defaultStreamBufferSize })
    }
  }
  return methods as RpcClient.RpcClient<Rpcs, RpcClientError>
}
