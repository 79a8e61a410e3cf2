/** Owns the start of a node: its phase, its builds and its conditions. Reports the conditions that stay missing. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import { Build } from "../../../internal/application/applicationBuild.ts"
import { currentHandler } from "../../../internal/application/listeners.ts"
import { startConditions, type StartPhase } from "../../../internal/application/startPhase.ts"
import { addUntilClosed } from "../../../internal/collections/addUntilClosed.ts"
import type { Ended, GossipError } from "../../../internal/errors/gossipError.ts"
import { findRemedy } from "../../../internal/errors/remedy.ts"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"
import { toProblem } from "../../../node/problems.ts"
import { type Condition, type Missing, Readiness } from "../../Readiness.ts"
import { Builds, stillBuilding } from "./builds.ts"
import { ListenerWaits } from "./listenerWaits.ts"

/** The node reports a problem once a condition has been missing for this many milliseconds. */
const warningDelay = 30_000

const notReady = { kind: "NotReady", severity: "Error" } as const

const setOpen = (latch: Latch.Latch, isOpen: boolean): boolean => isOpen ? latch.openUnsafe() : latch.closeUnsafe()

/** Names each condition once, although many listeners can have it. */
const toList = (all: ReadonlyArray<Missing>): ReadonlyArray<Missing> => [
  ...new Map(all.map(({ name, reason }) => [`${name}: ${reason}`, { name, reason }])).values()
]

/**
 * Creates the service for a node. `failure` fails when the node ends, and from then on the condition `running` is
 * missing. The status document of `node` shows the missing conditions. While the node joins, `remedyOfJoin`
 * gives the remedy for a condition whose reason has none.
 */
export const make: (
  failure: Effect.Effect<never, GossipError<Ended>>,
  node: Pick<LocalNode["Service"], "id" | "status">,
  remedyOfJoin: () => string,
  joined: Effect.Effect<void>
) => Effect.Effect<Readiness["Service"], never, Scope.Scope> = Effect.fnUntraced(
  function*(failure, node, remedyOfJoin, joined) {
    const clock = yield* Clock.Clock
    const missing = new Map<symbol | Build, Missing & { readonly since: number }>()
    const lateSyncs = new WeakSet<symbol | Build>()
    const ready = Latch.makeUnsafe(true)
    const observers = new Set<() => void>()
    const readyForLateHandlers = Latch.makeUnsafe(true)
    let phase: StartPhase = "Joining"

    const allMissing = () => [...missing.values()]
    const hasBeenReady = (): boolean => phase === "HasBeenReady" || phase === "Over"
    // `await` ignores the builds. A layer that calls it would otherwise wait for the end of its own build.
    const isAnyMissing = (): boolean => missing.keys().some((key) => !(key instanceof Build))
    const isReadyUnsafe = (): boolean => missing.size === 0 && listeners.early.size === 0
    const list = () => toList([...allMissing(), ...listeners.early])

    const onChange = (): void => {
      if (phase === "Joined" && isReadyUnsafe()) phase = "HasBeenReady"
      listeners.updateTime()
      setOpen(ready, listeners.isEmpty && !isAnyMissing())
      setOpen(readyForLateHandlers, listeners.areAllAsking && !isAnyMissing())
      for (const observer of observers) observer()
    }
    const set = (key: symbol | Build, name: string, reason: string | undefined): void => {
      if (reason === undefined) missing.delete(key)
      else missing.set(key, { name, reason, since: missing.get(key)?.since ?? monotonicMillis(clock) })
      onChange()
    }
    const builds = new Builds((build, reason) => set(build, startConditions.build, reason))
    const endStart = (): void => {
      listeners.isAsked = false
      if (hasBeenReady()) phase = builds.isAnyBuilding() ? "HasBeenReady" : "Over"
    }
    const listeners: ListenerWaits = yield* ListenerWaits.make({
      builds,
      isAnyMissing,
      hasBeenReady,
      onChange,
      endStart
    })

    const add = Effect.fnUntraced(function*(name: string, reason: string, isSync: boolean) {
      const key = Symbol(name)
      if (isSync && hasBeenReady()) lateSyncs.add(key)
      let isRemoved = false
      const setUnsafe: Condition["setUnsafe"] = (reason) => {
        if (!isRemoved) set(key, name, reason)
      }
      const remove = Effect.sync(() => {
        setUnsafe(undefined)
        isRemoved = true
      })
      yield* Effect.acquireRelease(Effect.sync(() => setUnsafe(reason)), () => remove)
      return {
        met: Effect.sync(() => setUnsafe(undefined)),
        missing: (reason: string) => Effect.sync(() => setUnsafe(reason)),
        setUnsafe
      }
    })

    const running = Symbol("running")
    const setRunning = (reason: string): void => set(running, "running", reason)
    yield* Effect.addFinalizer(() => Effect.sync(() => setRunning("this node has stopped")))
    yield* Effect.forkScoped(Effect.catch(failure, ({ message }) => Effect.sync(() => setRunning(message))))

    const problems = () => {
      const overdue = allMissing().find(({ since }) => monotonicMillis(clock) - since >= warningDelay)
      if (overdue === undefined) return []
      const text = `this node has not been ready for over ${warningDelay / 1000} s (${overdue.name}): ${overdue.reason}`
      const remedy = findRemedy(text) ?? (phase === "Joining" ? remedyOfJoin() : undefined)
        ?? `Check the service or the members that the condition "${overdue.name}" waits for, and the connections to them`
      return [toProblem(node.id, text, { ...notReady, about: overdue.name, remedy })]
    }
    yield* node.status.add(Effect.sync(() => ({ notReady: list() })))
    yield* node.status.addProblems(notReady, problems)

    // A layer may wait for the join, which reports its own obstacles. So the time of a build counts from the end of the join.
    const warnOfBuild = Effect.suspend(() =>
      builds.isAnyBuilding()
        ? Effect.logWarning(`this node is not ready after ${warningDelay / 1000} s, because ${stillBuilding}`)
        : Effect.void
    ).pipe(Effect.annotateLogs({ node: node.id }))
    yield* Effect.forkScoped(Effect.andThen(joined, Effect.delay(warnOfBuild, warningDelay)))

    const awaitOpen = Effect.fnUntraced(function*(latch: Latch.Latch) {
      while (!latch.isOpen()) {
        listeners.ask()
        yield* Effect.raceFirst(latch.await, failure)
        // A protocol can open the latch, and the waiting application code would otherwise run in the middle of its call.
        yield* Effect.yieldNow
      }
    })

    return Readiness.of({
      check: Effect.sync(list),
      isReady: Effect.sync(isReadyUnsafe),
      isReadyUnsafe,
      hasBeenReadyUnsafe: hasBeenReady,
      await: Effect.gen(function*() {
        if (listeners.markIfLate(yield* currentHandler)) return yield* awaitOpen(readyForLateHandlers)
        yield* awaitOpen(ready)
        endStart()
      }),
      add: (name, reason) => add(name, reason, false),
      addSync: (name, reason) => add(name, reason, true),
      isReadyButForLateSyncs: () => listeners.early.size === 0 && missing.keys().every((key) => lateSyncs.has(key)),
      phase: () => phase,
      endJoin: (condition) => {
        phase = "Joined"
        condition.setUnsafe(undefined)
      },
      resumeStart: Effect.sync(() => {
        listeners.isAsked = false
        if (phase === "Over") phase = "HasBeenReady"
        return Effect.sync(() => {
          const all = toList([...list(), ...listeners.late])
          if (all.length === 0) endStart()
          else listeners.ask()
          return all
        })
      }),
      builds,
      listeners,
      observe: (observer) => addUntilClosed(observers, observer)
    })
  }
)

/** Lets the start of the application go on, and returns an effect that lists what it lacks. An empty list ends that start. */
export const resumeStart: Effect.Effect<Effect.Effect<ReadonlyArray<Missing>>, never, Readiness> = Readiness.use(
  (readiness) => readiness.resumeStart
)

// Do not destructure these parameters. The pattern would stay in the published typings, which lack `builds`.
export const isAnyApplicationBuilding = (readiness: Readiness["Service"]): boolean => readiness.builds.isAnyBuilding()

export const isAnyApplicationStopping = (readiness: Readiness["Service"]): boolean => readiness.builds.isAnyStopping()
