import type { Partition } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Fixture } from "./fixture.ts"
import { agree, command, section, type Watch, watch, watchAll } from "./helpers.ts"

const steps = 30

/**
 * Injects random crashes, stops, restarts, partitions and metadata changes, then waits until all nodes agree.
 *
 * The seed node always runs, and a majority stays connected. Returns the changes that each running node has seen since
 * its start, and the first incarnation that decreased.
 */
export const churn = Effect.fnUntraced(function*(fixture: Fixture) {
  const { bounds, names, sim } = fixture
  const majority = Math.floor(names.length / 2) + 1
  yield* agree(fixture)
  const watches = new Map<string, Watch>()
  for (const watch of yield* watchAll(fixture)) watches.set(watch.observer, watch)
  const views = new Map<string, Map<string, number>>()
  let setBack: string | undefined
  const look = Effect.gen(function*() {
    for (const observer of sim.running()) {
      const now = new Map<string, number>()
      const before = views.get(observer)
      for (const { address, id, incarnation } of yield* sim.knownMembers(observer)) {
        const identity = `${id} at ${address}`
        const former = before?.get(identity) ?? incarnation
        if (incarnation < former) setBack ??= `${observer} saw ${identity} in ${former}, and then in ${incarnation}`
        now.set(identity, incarnation)
      }
      views.set(observer, now)
    }
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(look, Effect.sleep(10 * names.length))))

  const draw = (bound: number) => Random.nextIntBetween(0, bound, { halfOpen: true })
  const others = names.slice(1)
  let cut: { readonly name: string; readonly partition: Partition } | undefined
  const heal = Effect.suspend(() => cut === undefined ? Effect.void : cut.partition.heal)
  for (let step = 0; step < steps; step++) {
    const name = others[yield* draw(others.length)]!
    const isRunning = sim.running().includes(name)
    const mayMiss = sim.running().length - (cut === undefined || cut.name === name ? 0 : 1) > majority
    switch (yield* draw(5)) {
      case 0: {
        if (isRunning && mayMiss) yield* sim.crash(name)
        break
      }
      case 1: {
        if (isRunning && mayMiss) yield* sim.stop(name)
        break
      }
      case 2: {
        if (!isRunning) continue
        yield* command(fixture, name, (membership) => membership.setMetadata(section, Uint8Array.of(step)))
        break
      }
      case 3: {
        yield* heal
        cut = undefined
        if (isRunning && sim.running().length > majority) cut = { name, partition: yield* sim.partition([name]) }
        break
      }
      case 4: {
        if (isRunning) continue
        views.delete(name)
        yield* sim.start(name)
        watches.set(name, yield* watch(fixture, name))
        break
      }
    }
    yield* sim.advance(100 * (1 + (yield* draw(100))))
  }
  yield* heal
  yield* agree(fixture, bounds.healed)
  // wait until all messages have arrived
  yield* sim.advance("5 seconds")
  return { watches: sim.running().map((name) => watches.get(name)!), setBack }
})
