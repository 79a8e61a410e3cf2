/**
 * Finds the runners that gossip reaches, but calls do not. A firewall can block connections, and let datagrams pass.
 *
 * ```text
 * this runner         other runner
 *   CallBack     ->
 *                <-   Ping
 *   reply        ->
 *                <-   whether the Ping has succeeded
 * ```
 */
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"

const endpoint = "@effect-gossip/cluster/CallChecks"

const interval = "2 seconds"
const timeout = "5 seconds"

/** The receiver of `CallBack` pings the caller, because a firewall can block one direction. */
class Requests extends RpcGroup.make(Rpc.make("Ping"), Rpc.make("CallBack", { success: Schema.Boolean })) {}

/**
 * Starts the checks. Returns a function that takes the names of the other live runners, and returns them without those
 * whose last check has failed. The later checks use the names from the latest call of that function.
 */
export const make = Effect.fnUntraced(function*(self: string) {
  const { to } = yield* MemberRpc.client(Requests, { endpoint })
  const handlers = Requests.toLayer({
    Ping: () => Effect.void,
    CallBack: (_, { headers }) => Effect.isSuccess(Effect.timeout(to(MemberRpc.caller(headers)).Ping(), timeout))
  })
  yield* Layer.build(Layer.provide(MemberRpc.layerServer(Requests, { endpoint }), handlers))
  const failed = new Set<string>()
  let runners: ReadonlyArray<string> = []

  const check = Effect.fnUntraced(function*(name: string) {
    const exit = yield* Effect.exit(Effect.timeout(to(name).CallBack(), timeout))
    const worksBothWays = exit._tag === "Success" && exit.value
    if (worksBothWays) failed.delete(name)
    else failed.add(name)
  })

  // While no check has failed, check only the runner that follows this one in the order of names. An idle runner then
  // needs connections only to its two neighbours in this order. After a failure, check all runners.
  const round = Effect.suspend(() => {
    const sorted = runners.toSorted()
    const neighbour = sorted.find((name) => name > self) ?? sorted[0]
    const targets = failed.size === 0 ? sorted.filter((name) => name === neighbour) : sorted
    return Effect.forEach(targets, check, { concurrency: 64 })
  })
  yield* Effect.forkScoped(Effect.forever(Effect.delay(round, interval)))

  return (live: ReadonlyArray<string>): ReadonlyArray<string> => {
    runners = live
    for (const name of failed) if (!live.includes(name)) failed.delete(name)
    return live.filter((name) => !failed.has(name))
  }
}, Effect.withTracerEnabled(false))
