import { Topic } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Schema } from "effect"

class Files extends Topic.Service<Files>()("app/Files", { payload: Schema.Uint8Array }) {}

for (const size of [600_000, 1_048_000]) {
  it.simulation(
    `two messages of ${size} bytes from two publishers arrive if \`maxBytes\` and \`maxPayloadSize\` are 1 MiB`,
    { nodes: 3, layer: Files.layer, gossip: { broadcast: { maxBytes: 1024 * 1024 } } },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const seen: Array<number | "gap"> = []
        yield* sim.on(
          "n1",
          Files.use((files) =>
            files.listen({
              onMessage: ({ payload }) => Effect.sync(() => seen.push(payload.length)),
              onGap: () => Effect.sync(() => seen.push("gap"))
            })
          )
        )
        const publish = Files.use((files) => files.publish(new Uint8Array(size)))
        for (const node of ["n0", "n2"]) yield* sim.on(node, publish)
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(seen, [size, size])
      })
  )
}
