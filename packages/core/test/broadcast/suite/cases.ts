import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { boundsOf, type Case, casesOf, runCase } from "../../support/conformance.ts"
import { churn } from "./churn.ts"
import { type Application, type Fixture, Journal, News, OtherNews, type Setup } from "./fixture.ts"
import { assertSound } from "./helpers.ts"
import { lives } from "./lives.ts"
import { loss } from "./loss.ts"
import { defaults, type Options } from "./options.ts"
import { outages } from "./outages.ts"
import { payloads } from "./payloads.ts"
import { relaying } from "./relaying.ts"
import { spreading } from "./spreading.ts"

/** Returns all tests of the suite. */
export const cases = (options: Options): ReadonlyArray<Case> =>
  casesOf<Fixture, Setup>(options, {
    sizes: options.nodes ?? defaults.nodes,
    // some tests need a node that only relays messages
    minimumSize: 3,
    boundsOf: (nodes) => boundsOf(defaults.bounds, options.bounds, nodes),
    run: ({ bounds, condition, link, nodes, seed }, test, { knows, mistakes, ofTopic = false, start = true } = {}) => {
      const journal = new Journal()
      const topic = ofTopic ? Layer.provide(News.layer, options.strategy) : News.layer
      const layer = (node: Simulation.SimulatedNode, index: number) =>
        (mistakes?.(index, nodes) === true
          ? OtherNews.layer
          : knows?.(index, nodes) === false
          ? Layer.empty
          : Layer.provideMerge(journal.collect(node.name), topic)) as Application
      const parts = ofTopic ? Layer.empty : options.strategy
      runCase(
        condition,
        { nodes, seed, link, start, layer, parts, gossip: { broadcast: options.broadcast } },
        (sim) =>
          Effect.suspend(() => {
            journal.now = sim.now
            const isReordering = link?.reordering !== undefined
            const fixture = { sim, names: sim.nodes.map((node) => node.name), bounds, journal, isReordering }
            return Effect.andThen(test(fixture), Effect.sync(() => assertSound(fixture)))
          })
      )
    },
    reliable: (group) => {
      spreading(group("spreading"), options.talksWhenIdle ?? defaults.talksWhenIdle)
      relaying(group("relaying"))
      payloads(group("payloads"))
      outages(group("outages"))
      lives(group("lives"))
      churn(group("churn"))
    },
    lossy: loss
  })
