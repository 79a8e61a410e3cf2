/**
 * The metrics of calls between members. The rules of `Gossip.Metrics` apply.
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * The calls that this node has made with a client or a pool, by `outcome`. A call counts once, when it ends. This also
 * holds for a call that returns a stream.
 *
 * - `Succeeded`: the handler has answered. With the option `discard`, the handler has started.
 * - `Failed`: the call has failed with one of the errors that its RPC declares.
 * - `NotCalled`: the member has not executed the call (`SocketOpenError`).
 * - `Lost`: the member may have executed the call, but no answer has arrived (`SocketCloseError`).
 * - `Defect`: the handler has a defect, or the request or the answer is invalid (`RpcClientDefect`).
 * - `Interrupted`: the caller has stopped waiting, for example after a timeout.
 *
 * @category metrics
 * @since 0.1.0
 */
export const calls = Metric.counter("gossip_rpc_calls_total", { description: "Calls to members" })

/**
 * The calls that wait for a slot at this worker, by `pool`. Each keeps its payload in the worker's memory.
 *
 * @category metrics
 * @since 0.6.0
 */
export const waitingCalls = Metric.gauge("gossip_rpc_waiting_calls", { description: "Calls that wait for a slot" })
