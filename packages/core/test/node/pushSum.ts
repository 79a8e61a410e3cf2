import { Protocol } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { assert, expectTypeOf } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { fieldId } from "effect/encoding/SchemaBinary"
import { LocalNode } from "../../src/node/LocalNode.ts"
import type { Machine } from "../../src/node/Protocol.ts"

const Share = Schema.TaggedStruct("average/Share", {
  sum: Schema.Finite.pipe(fieldId(1)),
  weight: Schema.Finite.pipe(fieldId(2))
})

/** In each round, a node gives half of its sum and half of its weight to a random peer (Kempe et al. 2003). */
const pushSum = (value: number) =>
  Protocol.make({
    name: "push-sum",
    messages: Schema.Union([Share]),
    make: (context) => {
      let [sum, weight] = [value, 1]
      const round = () => {
        const peer = Protocol.randomPeer(context)
        if (peer !== undefined) context.send(peer.address, Share.make({ sum: sum /= 2, weight: weight /= 2 }))
        context.setTimer(200, round)
      }
      return {
        start: () => void context.setTimer(2000, round),
        receive: (_, share) => {
          expectTypeOf(share).toEqualTypeOf<typeof Share.Type>()
          sum += share.sum
          weight += share.weight
        },
        average: () => sum / weight
      }
    }
  })

class Average extends Context.Service<Average, () => number>()("@effect-gossip/core/test/node/pushSum/Average") {}

export const attach = <In extends Protocol.AnyMessage, M extends Machine<In>>(
  protocol: Protocol.Protocol<In, M>
) => LocalNode.use((node) => node.attach(protocol))

export const average = (_: unknown, index: number) =>
  Layer.effect(Average, Effect.map(attach(pushSum(index)), ({ machine }) => () => machine().average()))

export const assertAverage = Effect.fnUntraced(function*(sim: Simulation.Simulation<Average>) {
  for (const { name } of sim.nodes) {
    assert.closeTo((yield* sim.on(name, Average))(), (sim.nodes.length - 1) / 2, 0.001)
  }
})
