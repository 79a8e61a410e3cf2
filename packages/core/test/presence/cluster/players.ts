import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as ClusterBus from "../../../src/membership/ClusterBus.ts"
import * as Heartbeat from "../../../src/membership/Heartbeat.ts"
import * as Swim from "../../../src/membership/Swim.ts"
import * as Presence from "../../../src/presence/Presence.ts"

export class Players extends Presence.Service<Players>()("test/Players", { key: Schema.String, value: Schema.Int }) {}

export type Sim = Simulation.Simulation<Players>

export const players = <A, E>(sim: Sim, name: string, use: (players: Players["Service"]) => Effect.Effect<A, E>) =>
  sim.on(name, Players.use(use))

export const show = ({ key, owner, value }: Presence.Entry<string, number>) => `${owner}/${key}=${value}`

/** Returns the entries that a node sees, as sorted strings. */
export const seen = (sim: Sim, name: string) =>
  Effect.map(players(sim, name, (players) => players.entries), (entries) => entries.map(show).sort())

/** Advances time until these nodes see exactly these entries, and returns how long it took in milliseconds. */
export const until = (
  sim: Sim,
  names: ReadonlyArray<string>,
  expected: ReadonlyArray<string>,
  atMost: Duration.Input
) =>
  Effect.map(
    sim.until(
      Effect.map(
        Effect.forEach(names, (name) => seen(sim, name)),
        (views) => views.every((view) => view.join() === [...expected].sort().join())
      ),
      { atMost }
    ),
    Duration.toMillis
  )

/**
 * Starts a cluster in which each node publishes its index under two keys: its own name and `common`. `entries` returns
 * the expected entries for the given nodes.
 */
export const cluster = <E>(
  nodes: number,
  program: (sim: Sim, entries: (...names: ReadonlyArray<string>) => ReadonlyArray<string>) => Effect.Effect<
    void,
    E,
    Scope.Scope
  >,
  parts = Swim.layer()
) =>
  Simulation.runSync(
    { nodes, seed: 1, parts, layer: Players.layer, atMost: "1 day" },
    (sim: Sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const all = sim.running()
        for (const [index, name] of all.entries()) {
          yield* players(sim, name, (players) => players.setAll([["common", index], [name, index]]))
        }
        const entries = (...names: ReadonlyArray<string>) =>
          names.flatMap((name) => [`${name}/common=${all.indexOf(name)}`, `${name}/${name}=${all.indexOf(name)}`])
        yield* until(sim, all, entries(...all), "1 second")
        yield* program(sim, entries)
      })
  )

export const protocols = { Swim: Swim.layer(), Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }
