import { Identity, Lease, Swim } from "@effect-gossip/core"
import { GossipConfigProvider } from "@effect-gossip/services"
import { Fault, SimulatedSignatures } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Config, Effect, Layer, Redacted } from "effect"

const keyOf = (name: string) => Redacted.make(btoa(name.padEnd(32)))

const certified = Effect.fnUntraced(function*(name: string) {
  const [authority, privateKey] = [keyOf("authority"), keyOf(name)]
  const certificate = yield* Identity.certify({ authority, name, publicKey: yield* Identity.publicKeyOf(privateKey) })
  return Identity.layer({ privateKey, certificate, authorities: [yield* Identity.publicKeyOf(authority)] })
})

const protocol = ({ name }: { readonly name: string }) =>
  Layer.merge(Swim.layer(), Layer.provideMerge(Layer.unwrap(certified(name)), SimulatedSignatures.layer))

const setMode = (mode: string) => GossipConfigProvider.Settings.use(({ set }) => set("MODE", mode))

it.simulation(
  "only a writer changes a setting, even if another member lists itself",
  {
    nodes: 3,
    protocol,
    layer: ({ name }) => GossipConfigProvider.layer({ names: ["MODE"], writers: name === "n2" ? ["n0", "n2"] : ["n0"] })
  },
  Effect.fnUntraced(function*(sim) {
    yield* sim.advance("3 seconds")
    yield* Effect.andThen(sim.on("n0", setMode("right")), sim.advance("2 seconds"))
    assert.isFalse(yield* sim.on("n1", Effect.isSuccess(setMode("refused"))))
    yield* Effect.andThen(sim.on("n2", setMode("forged")), sim.advance("10 seconds"))
    yield* Effect.all([sim.join("n3"), sim.advance("20 seconds"), sim.stop("n0")])
    for (const name of ["n1", "n3"]) assert.strictEqual(yield* sim.on(name, Config.String("MODE")), "right")
  })
)

for (const [title, layer] of Object.entries({
  voters: Lease.layer({ voters: ["n0", "n1", "n2"] }),
  store: Lease.layerStore()
})) {
  it.simulation(
    `${title}: a scheduled job runs once for each time, with certificates and a missing link`,
    { nodes: 4, protocol, layer, gossip: { seeds: ["n0", "n1"] }, faults: [Fault.missingLink("n0", "n3")] },
    Effect.fnUntraced(function*(sim) {
      const runners: Array<string> = []
      for (const name of ["n3", "n0"]) {
        yield* sim.on(
          name,
          Effect.forkScoped(Lease.cron("job", "*/20 * * * * *", Effect.sync(() => runners.push(name))))
        )
        yield* sim.advance("19 seconds")
      }
      yield* Effect.andThen(sim.crash("n3"), sim.advance("25 seconds"))
      assert.deepStrictEqual(runners, ["n3", "n0", "n0"])
    })
  )
}
