/** Calls each entity five times per second, and records the answers. */
import { type Cause, Effect, Exit, Fiber, Schedule } from "effect"
import { Account, type Answer } from "./setups.ts"

export const entities = 60

/** Time between an answer and the next call to the same entity, in milliseconds. */
const pause = 180

const emptyCounts = () => ({ calls: 0, failedCalls: 0, restarts: 0, longestCall: 0 })

export const start = Effect.gen(function*() {
  const account = yield* Account.client
  const latest = new Map<number, typeof Answer.Type & { readonly sentAt: number }>()
  let counts = emptyCounts()
  /** When an entity last started, or ended a slow call. */
  let disturbedAt = 0

  /** When each entity got its first call since its last answer. A failed call does not end a stall. */
  const waitingSince = new Map<number, number>()

  const countFailure = (cause: Cause.Cause<unknown>) =>
    counts.failedCalls++ === 0 ? Effect.logError("a call has failed", cause) : Effect.void

  const call = Effect.fnUntraced(function*(index: number) {
    const sentAt = performance.now()
    if (!waitingSince.has(index)) waitingSince.set(index, sentAt)
    const exit = yield* Effect.exit(account(`e${index}`).Read())
    const duration = performance.now() - waitingSince.get(index)!
    counts.calls++
    counts.longestCall = Math.max(counts.longestCall, duration)
    if (Exit.isFailure(exit)) return yield* countFailure(exit.cause)
    waitingSince.delete(index)
    const hasRestarted = latest.get(index)?.instance !== exit.value.instance
    if (hasRestarted) counts.restarts++
    if (hasRestarted || duration > 1000) disturbedAt = performance.now()
    latest.set(index, { ...exit.value, sentAt })
  })

  for (let index = 0; index < entities; index++) {
    // the jitter keeps the calls spread out, so that one of them starts right after each event
    yield* Effect.forkScoped(Effect.repeat(call(index), Schedule.jittered(Schedule.spaced(pause))))
  }

  return {
    /** Returns the counts since the last call of this effect. */
    takeCounts: Effect.sync(() => {
      const taken = counts
      counts = emptyCounts()
      return taken
    }),
    /** Waits until all entities answer from these runners, and none has moved for `quiet` ms. Returns the last move's time. */
    settle: Effect.fnUntraced(function*(runners: ReadonlyArray<string>, quiet: number) {
      const startedAt = performance.now()
      const isSettled = () => {
        const since = Math.max(startedAt, disturbedAt) + quiet
        return [...latest.values()].filter(({ runner, sentAt }) => sentAt > since && runners.includes(runner))
          .length === entities
      }
      while (!isSettled()) yield* Effect.sleep("100 millis")
      return disturbedAt
    }),
    /** Sends persisted messages for one second. Returns an effect that counts those without an answer after 15 s. */
    sendPersisted: Effect.gen(function*() {
      const messages = { strandedMessages: entities, rejectedMessages: 0 }
      const send = (index: number) =>
        account(`p${index}`).Pay().pipe(
          Effect.catchCause(() => Effect.sync(() => messages.rejectedMessages++)),
          Effect.map(() => messages.strandedMessages--),
          Effect.delay(index * 1000 / entities)
        )
      const sending = yield* Effect.forkScoped(
        Effect.forEach(Array(entities).keys(), send, { concurrency: "unbounded" })
      )
      return { outcome: Effect.map(Effect.timeoutOption(Fiber.await(sending), "15 seconds"), () => ({ ...messages })) }
    })
  }
})
