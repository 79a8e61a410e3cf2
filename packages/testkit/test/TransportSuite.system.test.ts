import * as Address from "@effect-gossip/core/Address"
import * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import { Transport } from "@effect-gossip/core/Transport"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as SimulatedNetwork from "../src/SimulatedNetwork.ts"
import * as TransportSuite from "../src/TransportSuite.ts"

const unreachable = Address.fromStringUnsafe("10.0.0.255:7946")

const withAddress = ({ index, ...options }: TransportSuite.OpenOptions): MemoryTransport.Options => ({
  ...options,
  address: options.address ?? Address.makeUnsafe({ host: `10.0.0.${index + 1}`, port: 7946 })
})

/** Opens a transport that accepts connections, and never reads from them. */
const startUnresponsive = Effect.fnUntraced(function*<E, R>(
  layer: (options: MemoryTransport.Options) => Layer.Layer<Transport, E, R>
) {
  const transport = Context.get(yield* Layer.build(layer(withAddress({ index: 200 }))), Transport)
  yield* transport.accept(() => Effect.never)
  return transport.address
})

for (const time of ["TestClock", "VirtualTime"] as const) {
  TransportSuite.suite(`MemoryTransport under ${time}`, {
    layer: (options) => MemoryTransport.layer(withAddress(options)),
    shared: MemoryTransport.layerNetwork,
    unresponsive: startUnresponsive(MemoryTransport.layer),
    unreachable,
    time
  })

  TransportSuite.suite(`SimulatedNetwork under ${time}`, {
    layer: (options) => SimulatedNetwork.layerTransport(withAddress(options)),
    shared: Layer.orDie(SimulatedNetwork.layer()),
    unresponsive: startUnresponsive(SimulatedNetwork.layerTransport),
    unreachable,
    time
  })
}
