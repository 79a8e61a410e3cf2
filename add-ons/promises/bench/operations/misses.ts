/**
 * Measures what the read cache costs a program whose reads do not fit into it. The reference is the first read of each
 * value, which the cache never keeps.
 */
import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { Array, Effect, Schema } from "effect"
import { median } from "../../../../lab/src/shared/statistics.ts"
import { keyAt, repeatEffect, smallRoute } from "./inputs.ts"
import { timeTurn } from "./timing.ts"
import { Route } from "./withEffect.ts"

class Routes extends ReplicatedMap.Service<Routes>()("Routes", { key: Schema.String, value: Route }) {}

/** The cache holds about a tenth of these. */
const entries = 200_000
/** The ratio of one round varies by more than the margin of the target, so the median needs many rounds. */
const rounds = 61
const readsPerTurn = 5000

/** Returns the time of a random read, as a multiple of the time of a first read. */
export const measureMisses = (cluster: string): Effect.Effect<number> =>
  Effect.gen(function*() {
    const routes = yield* Routes
    const unread = rounds * readsPerTurn
    for (const chunk of Array.chunksOf(Array.range(0, entries + unread - 1), 1000)) {
      yield* routes.setAll(chunk.map((index) => [keyAt(index), smallRoute]))
    }
    const readRandom = repeatEffect(() => routes.get(keyAt(Math.floor(Math.random() * entries))))
    yield* readRandom(2 * entries)
    const ratios: Array<number> = []
    for (let round = 0; round < rounds; round++) {
      // The prime scatters the reads, as those of the other variant are.
      const readFirst = repeatEffect((index) =>
        routes.get(keyAt(entries + (round * readsPerTurn + index) * 7919 % unread))
      )
      ratios.push((yield* timeTurn(readRandom, readsPerTurn)) / (yield* timeTurn(readFirst, readsPerTurn)))
    }
    return median(ratios)
  }).pipe(Effect.provide(Routes.layer.pipe(Gossip.provideNode(NodeGossip.layer({ cluster })))), Effect.orDie)
