/**
 * Implements `MemberRpc.layerServer` and the server of a pool: runs Effect's server for a group of RPCs, and adds the two things that it lacks.
 *
 * - **A log.** Effect's server only sends a defect to the caller. With the option `discard`, not even the caller would
 *   learn of it, or of a declared error.
 * - **An orderly stop.** Effect's server interrupts all handlers when its scope closes. So this server first refuses
 *   new calls, and waits for the running ones. Only a pool waits for its streams. Those of other servers can be endless.
 */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import { constTrue, constVoid } from "effect/Function"
import * as Predicate from "effect/Predicate"
import * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as RpcServer from "effect/rpc/RpcServer"
import * as Stream from "effect/Stream"
import { expectEffect } from "../../../internal/application/listeners.ts"
import { lastingServices } from "../../../internal/application/ownServices.ts"
import { ReportDefect } from "../../../internal/errors/reportDefect.ts"
import { makeLogLimit } from "../../../internal/reporting/warnings.ts"
import { makeTimeBudget } from "../../../internal/time/shutdownBudget.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { isStreamRpc, type Serialization } from "../connection.ts"
import { checkRpcSchemas } from "../schemas.ts"
import type { Backlog } from "./backlog.ts"
import * as ServerProtocol from "./protocol.ts"
import { RunningCalls } from "./runningCalls.ts"

/** How a kind of server starts and stops. */
export interface Kind {
  /** The plural for the log. The servers of a node that have the same name here share their `stopTimeout`. */
  readonly name: "servers" | "pools"
  /** The milliseconds for which a stop waits for the running calls. */
  readonly stopTimeout: number
  /** Whether a stop also waits for streams. */
  readonly awaitsStreams: boolean
  /** The remedy for calls that a stop has interrupted. */
  readonly remedy: string
  readonly takesCalls: () => boolean
  /** The backlog that enforces `concurrency`, if Effect's server does not. */
  readonly backlog?: Backlog | undefined
}

export const server: Kind = {
  name: "servers",
  stopTimeout: 5000,
  awaitsStreams: false,
  remedy: "Move long work out of the handlers",
  takesCalls: constTrue
}

export const pool = (leaveTimeout: number, takesCalls: () => boolean, backlog: Backlog | undefined): Kind => ({
  name: "pools",
  stopTimeout: leaveTimeout,
  awaitsStreams: true,
  remedy: "Raise `leaveTimeout`, shorten the handlers, or serve endless streams with `MemberRpc.layerServer`",
  takesCalls,
  backlog
})

type Budget = ReturnType<typeof makeTimeBudget>

/**
 * The servers of one kind share a budget, because the layers of an application close one after another. The handoffs
 * have their own budget, so that a hanging handler costs no data.
 */
const budgets = new WeakMap<LocalNode["Service"], Partial<Record<Kind["name"], Budget>>>()

const budgetOf = (node: LocalNode["Service"], clock: Clock.Clock, { name, stopTimeout }: Kind): Budget => {
  const ofNode = budgets.get(node)
  const budget = ofNode?.[name] ?? makeTimeBudget(clock, stopTimeout)
  budgets.set(node, { ...ofNode, [name]: budget })
  return budget
}

const describeInvalid = ({ message, reason }: RpcServer.InvalidRequest, endpoint: string): string => {
  if (reason === "UnknownTag") {
    return `the server of the endpoint ${endpoint} does not know this call. Deploy its handler before its callers`
  }
  if (reason !== "InvalidPayload") return message
  return `the server could not decode the payload. Give this call compatible schemas on both nodes: ${message}`
}

/**
 * Returns the handlers of the group, changed so that a result such as `undefined` or a promise is an ordinary defect.
 * For `undefined`, Effect's server would fail all calls on the connection. For a promise, it would tell the caller that
 * the handler was interrupted.
 */
const checkResults = <Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  services: Context.Context<never>,
  backlog: Backlog | undefined
) => {
  const checked = new Map<string, Rpc.Handler<string>>()
  for (const { _tag: tag, key } of group.requests.values()) {
    const entry = Context.getOrUndefined(services, Context.Service<Rpc.Handler<string>>(key))
    if (entry === undefined) continue
    const handler: typeof entry.handler = (payload, options) => {
      const result: unknown = entry.handler(payload, options)
      const isWrapper = Predicate.isObject(result) && Rpc.isWrapper(result)
      backlog?.recordResult(tag, options.headers, isWrapper && result.fork)
      const isStreamOrWrapper = isWrapper || Stream.isStream(result)
      return (isStreamOrWrapper ? result : expectEffect(result as Effect.Effect<unknown>)) as Effect.Effect<never>
    }
    checked.set(key, { ...entry, handler, context: lastingServices(entry.context) })
  }
  return Context.makeUnsafe<never>(checked)
}

export const make = Effect.fnUntraced(function*<Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  endpoint: string,
  serialization: Serialization,
  concurrency: number | "unbounded" | undefined,
  kind: Kind
) {
  for (const [tag, rpc] of group.requests) yield* checkRpcSchemas(tag, rpc)
  const node = yield* LocalNode
  const inBudget = budgetOf(node, yield* Clock.Clock, kind)
  const services = yield* Effect.context<never>()
  const fork = Effect.runForkWith(services)
  const reportDefect = yield* ReportDefect
  const isStream = (tag: string) => isStreamRpc(group.requests.get(tag))
  const isAwaited = (tag: string): boolean => kind.awaitsStreams || !isStream(tag)
  const breaks = ServerProtocol.breaksOf(node, endpoint)
  const running = new RunningCalls()
  const { backlog, takesCalls } = kind
  const protocol = yield* ServerProtocol.make(endpoint, serialization, {
    isStream,
    isAwaited,
    running,
    takesCalls,
    backlog
  })

  // Each kind of line has its own limit, so that the invalid calls of another release do not hide a defect.
  const limitDefects = makeLogLimit()
  const limitInvalidCalls = makeLogLimit()
  const limitDiscardedErrors = makeLogLimit()
  const annotate = Effect.annotateLogs({ node: node.id, endpoint })

  /** Each defect of a handler ends here. That includes a result that is too large, or that violates its schema. */
  const onDefect = (tag: string, cause: Cause.Cause<unknown>): void => {
    reportDefect(`the handler of ${tag}`, cause)
    fork(limitDefects(annotate(Effect.logError(`the handler of ${tag} has a defect. Fix the handler`, cause))))
  }

  const onDiscardedError = (tag: string, cause: Cause.Cause<unknown>): void => {
    const text =
      `the handler of ${tag} has failed, and its caller has discarded the result. Handle the error in the handler`
    fork(limitDiscardedErrors(annotate(Effect.logWarning(text, cause))))
  }

  /**
   * Watches the fiber of a handler, and calls `onEnd` when the handler has ended. `Effect.onExit` would not do here:
   * if a callback of `Effect.flatMap` returns no Effect, Effect ends the fiber without running its error handlers.
   */
  const watch = (fiber: Fiber.Fiber<unknown, unknown>, tag: string, isDiscarded: boolean, onEnd: () => void): void => {
    fiber.addObserver((exit) => {
      // A handler can return a `Deferred`, and complete it later.
      if (Exit.isSuccess(exit) && Deferred.isDeferred<unknown, never>(exit.value)) {
        return watch(fork(Deferred.await(exit.value)), tag, isDiscarded, onEnd)
      }
      if (Exit.isFailure(exit) && Cause.hasDies(exit.cause)) onDefect(tag, exit.cause)
      else if (isDiscarded && Exit.isFailure(exit) && Cause.hasFails(exit.cause)) onDiscardedError(tag, exit.cause)
      onEnd()
    })
  }

  const onInvalidRequest = (invalid: RpcServer.InvalidRequest) => {
    const { clientId, request } = invalid
    const problem = describeInvalid(invalid, endpoint)
    const text = `refused the call ${request.tag} from ${protocol.callerOf(clientId)}: ${problem}`
    return Effect.andThen(
      limitInvalidCalls(annotate(Effect.logWarning(text))),
      protocol.refuseInvalid(clientId, request.id, problem)
    )
  }

  // The backlog must outlive Effect's server, whose stop waits for uninterruptible calls, even if they have no slot yet.
  let isClosing = false
  if (backlog !== undefined) yield* Effect.forkScoped(backlog.run(() => isClosing || !takesCalls()))

  const serve = RpcServer.make(group, {
    concurrency: backlog === undefined ? concurrency : "unbounded",
    disableFatalDefects: true,
    onInvalidRequest,
    onRequest: (handler, { discard, headers, tag }) => {
      const watched = Effect.withFiber((fiber) => {
        // The protocol counts each call until its answer. With `discard`, the handler runs on after that answer.
        watch(fiber, tag, discard === true, discard === true && isAwaited(tag) ? running.add() : constVoid)
        // The protocol has asked for a break too, but many calls can have waited for a slot or for their decoder since.
        return breaks.check() ? Effect.andThen(breaks.waitInPlace, handler) : handler
      })
      return backlog?.withSlot(headers, watched) ?? watched
    }
  })
  yield* serve.pipe(
    Effect.provideService(RpcServer.Protocol, protocol),
    Effect.provideContext(checkResults(group, services, backlog)),
    Effect.forkScoped
  )

  const finishCalls = Effect.gen(function*() {
    protocol.refuseNewCalls()
    isClosing = true
    backlog?.wake()
    const finished = Effect.andThen(running.awaitIdle, protocol.awaitWritten)
    // A simulated crash closes the transport first. It must end the handlers at once, as a real crash does.
    const isInTime = yield* inBudget(Effect.as(Effect.raceFirst(finished, node.awaitTransportClosed), true))
    // Even if no other member takes them, the callers of returnable calls learn that these have not run.
    backlog?.giveBack()
    if (isInTime === true || running.count === 0) return
    const calls = running.count === 1 ? "1 call" : `${running.count} calls`
    const text = `the server of the endpoint ${endpoint} stops, and interrupts ${calls} that did not end within ` +
      `the ${kind.stopTimeout / 1000} s which the ${kind.name} of a node share. ${kind.remedy}`
    yield* annotate(Effect.logWarning(text))
  })
  // Finalizers run in reverse order, so this one runs before Effect's server interrupts its handlers.
  yield* Effect.addFinalizer(() => finishCalls)
})
