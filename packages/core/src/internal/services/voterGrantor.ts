/** Gets leases from a majority of named voters. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { fail, NoMajority } from "../../GossipError.ts"
import { monotonicMillis } from "../base/monotonicTime.ts"
import type { Acquired, Change, Grantor } from "../lease/grantor.ts"
import { makeProtocol, type Refreshed } from "../lease/leaseMachine.ts"
import { Node } from "../node/node.ts"

/** Bounds for the random delay between two attempts to get a lease, as fractions of the lease duration. */
const retryDelay = [0.2, 0.4] as const

export const make = Effect.fnUntraced(function*(
  settings: { readonly voters: ReadonlyArray<string>; readonly duration: number },
  onChange: (change: Change) => void
) {
  const node = yield* Node
  const clock = yield* Clock.Clock
  const { machine, run } = yield* node.attach(
    makeProtocol({ ...settings, unixTime: () => Math.floor(clock.currentTimeMillisUnsafe()), onChange })
  )
  const held = () => machine().held(monotonicMillis(clock))
  const acquire = (names: ReadonlyArray<string>) =>
    run<Acquired>((machine, complete) => machine.acquire(names, complete))

  const grantor: Grantor = {
    holding: (name) => machine().holding(name, monotonicMillis(clock)),
    held,
    acquire,
    acquireInTurn: (name) => acquire([name]),
    awaitTurn: () =>
      Effect.flatMap(Random.nextBetween(...retryDelay), (part) => Effect.sleep(part * settings.duration)),
    refresh: Effect.fnUntraced(function*(names) {
      const result = yield* run<Refreshed>((machine, complete) => machine.refresh(names, complete))
      if (result._tag === "Refreshed") return result.names
      return yield* fail(new NoMajority({ voters: settings.voters, answered: result.answered }))
    }),
    release: (names) => run<void>((machine, complete) => machine.release(names, complete)),
    holders: (prefix) =>
      Effect.sync(() =>
        new Map(held().filter(({ name }) => name.startsWith(prefix)).map(({ name }) => [name, node.id]))
      )
  }
  return grantor
})
