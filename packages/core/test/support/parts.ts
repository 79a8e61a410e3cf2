/** Builds a node from its parts, and records the warnings about unused parts. */
import { Address, MemoryTransport, Swim } from "@effect-gossip/core"
import { Effect, Layer, Logger } from "effect"

export const withEdges = <A, E, R>(node: Layer.Layer<A, E, R>, port = 1) =>
  Layer.provide(node, [
    Swim.layer(),
    Layer.provide(
      MemoryTransport.layer({ address: Address.makeUnsafe({ host: "10.0.0.1", port }) }),
      MemoryTransport.layerNetwork
    )
  ])

/** Returns a logger, and the names of the parts that it has reported. */
export const recorder = () => {
  const names: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => {
    const name = /^nothing has used the layer of (\w+)\. .*`Layer\.provide`/.exec(String(message))?.[1]
    if (name !== undefined && logLevel === "Warn") names.push(name)
  })
  return { names, Log: Logger.layer([logger]) }
}

export const reportsOf = <A, E>(layer: Layer.Layer<A, E>) => {
  const { Log, names } = recorder()
  return Effect.as(Layer.build(Layer.provide(layer, Log)), names)
}
