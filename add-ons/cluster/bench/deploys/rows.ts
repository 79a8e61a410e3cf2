/** The events of `pnpm add-ons bench deploys`, and their bounds. */
import { Effect } from "effect"
import type { Cluster } from "./cluster.ts"
import { persistsMessages, type Setup } from "./setups.ts"

/** The results of one event. A bound is the highest value that holds. */
export interface Figures {
  /** The longest time from a call to the next answer of its entity. */
  readonly stallSeconds?: number
  /** The time from the end of a stall of the database until the last entity answers again. */
  readonly recoverySeconds?: number
  readonly calls?: number
  readonly failedCalls?: number
  /** Open streams that do not go on after the event. */
  readonly lostStreams?: number
  /** How often an entity has started again, on any runner. */
  readonly restarts?: number
  readonly abortedTransactions?: number
  readonly strandedMessages?: number
  /** Persisted messages whose sender got an error. `PgClient` gives up a new connection after 5 s. */
  readonly rejectedMessages?: number
  readonly strangersWithShards?: number
}

type Step = ReturnType<Cluster["add"]>

export interface Row {
  /** The number of runners before the event. */
  readonly runners: number
  /** The row runs for the set-ups that have an entry. */
  readonly bounds: { readonly [setup in Setup]?: Figures }
  readonly event: (cluster: Cluster) => Effect.Effect<Figures | void, Effect.Error<Step>, Effect.Services<Step>>
}

export const seconds = (millis: number) => Math.ceil(millis / 10) / 100

const orderly = { stallSeconds: 2.5, failedCalls: 0 }
const deploy = { sql: orderly, leases: orderly, plain: {} }
const crash = { sql: { stallSeconds: 3 }, leases: { stallSeconds: 4.5 }, plain: {} }
const stranger = { ...orderly, strangersWithShards: 0 }

const kill = (count: number) => ({ remove }: Cluster) => Effect.asVoid(remove(count, "SIGKILL"))

export const rows = {
  rolling: {
    runners: 3,
    bounds: deploy,
    event: ({ add, stop }) => Effect.replicateEffect(Effect.andThen(add(1), stop(1)), 3, { discard: true })
  },
  "blue-green": {
    runners: 3,
    bounds: deploy,
    event: ({ add, stop }) => Effect.all([add(3), stop(3)], { discard: true })
  },
  "scale-3-6-1": {
    runners: 3,
    bounds: deploy,
    event: ({ add, settle, stop }) => Effect.all([add(3), settle, stop(5)], { discard: true })
  },
  "kill-1-of-2": { runners: 2, bounds: crash, event: kill(1) },
  "kill-2-of-3": { runners: 3, bounds: crash, event: kill(2) },
  "five-crashes": {
    runners: 3,
    bounds: crash,
    // the replacement starts at once, as under a supervisor
    event: ({ add, remove, settle }) =>
      Effect.replicateEffect(Effect.all([remove(1, "SIGKILL"), add(1), settle]), 5, { discard: true })
  },
  frozen: {
    runners: 3,
    bounds: { sql: { stallSeconds: 12 }, leases: { stallSeconds: 4.5 }, plain: {} },
    event: ({ remove }) => Effect.asVoid(remove(1, "SIGSTOP"))
  },
  "blocked-loop": {
    runners: 3,
    bounds: { sql: { restarts: 0, failedCalls: 0 }, leases: { restarts: 0, failedCalls: 0 }, plain: {} },
    event: ({ running, settle }) =>
      Effect.forEach(running, ({ signal }) => Effect.andThen(signal("SIGUSR2"), settle), { discard: true })
  },
  "database-stall": {
    runners: 3,
    bounds: { sql: { restarts: 0, failedCalls: 0, strandedMessages: 0 }, leases: { recoverySeconds: 4.5 }, plain: {} },
    event: Effect.fnUntraced(function*({ callers, postgres, settle, setup }) {
      const messages = persistsMessages(setup) ? yield* callers.sendPersisted : undefined
      yield* Effect.delay(postgres.stall("5 seconds"), "500 millis")
      const endedAt = performance.now()
      const recoverySeconds = seconds(Math.max(0, (yield* settle) - endedAt))
      return { recoverySeconds, ...messages && (yield* messages.outcome) }
    })
  },
  "wrong-key": {
    runners: 3,
    bounds: { sql: stranger, leases: stranger },
    event: Effect.fnUntraced(function*({ addWithWrongKey, settle, stop }) {
      const { stdout } = yield* addWithWrongKey
      // free some locks after the stranger has given up on its seeds
      yield* Effect.all([Effect.sleep("10 seconds"), stop(1), settle])
      return { strangersWithShards: Number((yield* stdout).includes("has shards")) }
    })
  }
} satisfies Record<string, Row>

export type Name = keyof typeof rows

export const names = Object.keys(rows) as ReadonlyArray<Name>
