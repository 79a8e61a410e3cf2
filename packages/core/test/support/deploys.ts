/** A simulated application for the tests of starting and leaving. */
import { ClusterBus, Heartbeat, Readiness, ReplicatedMap, Swim } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { Effect, Layer, Logger, Redacted, Schema, type Scope } from "effect"
import { Base64 } from "effect/encoding"

export const schemas = { key: Schema.Int, value: Schema.String }

export class Carts extends ReplicatedMap.Service<Carts>()("test/Carts", schemas) {}

export const protocols = { Swim: Swim.layer(), Heartbeat: Heartbeat.layer(), ClusterBus: ClusterBus.layer() }

export const keyOf = (byte: number) => Redacted.make(Base64.encode(new Uint8Array(32).fill(byte)))

export const fill = (count: number, size = 10) =>
  Carts.use((carts) => carts.setAll(Array.from({ length: count }, (_, key) => [key, "x".repeat(size)])))

export const size = Carts.use((carts) => carts.size)

export const isReady = Readiness.Readiness.use((readiness) => readiness.isReady)

export const missing = Readiness.Readiness.use(({ check }) => Effect.map(check, (all) => all.map(({ name }) => name)))

/** Runs a simulation. `lines` collects the warnings and errors, each after its level. */
export const run = <R, E, E2>(
  options: Simulation.Options<R, E>,
  test: (sim: Simulation.Simulation<R>, lines: ReadonlyArray<string>) => Effect.Effect<void, E2, Scope.Scope>
) => {
  const lines: Array<string> = []
  const logger = Logger.layer([Logger.make(({ logLevel, message }) => lines.push(`${logLevel} ${String(message)}`))])
  const { parts = protocols.Swim } = options
  Simulation.runSync({
    seed: 1,
    minimumLogLevel: "Warn",
    ...options,
    parts: (node, index) => Layer.merge(typeof parts === "function" ? parts(node, index) : parts, logger)
  }, (sim) => test(sim, lines))
}
