import { Address, MemoryTransport, Transport } from "@effect-gossip/core"
import { VirtualTime } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { datagrams } from "../src/internal/transportSuite/datagrams.ts"
import type { Fixture } from "../src/internal/transportSuite/fixture.ts"
import { peer } from "../src/internal/transportSuite/peer.ts"

const unreachable = Address.fromStringUnsafe("10.0.0.99:1")

datagrams((name, test) => {
  if (name !== "a datagram to an unused address causes no defect") return
  it("the suite refuses a transport whose `send` throws for an unused address", () => {
    let index = 0
    const open = () =>
      Effect.map(
        Layer.build(MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${++index}:1`) })),
        (services) => {
          const transport = Context.get(services, Transport.Transport)
          return peer({
            ...transport,
            send: (to, bytes) => {
              if (to === unreachable) throw new TypeError("no such peer")
              return transport.send(to, bytes)
            }
          })
        }
      )
    const program = test({ open, unreachable, settle: Effect.sleep(100) } as unknown as Fixture)
    const exit = VirtualTime.runSyncExit(program.pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))
    assert.include(String(exit), "no such peer")
  })
})
