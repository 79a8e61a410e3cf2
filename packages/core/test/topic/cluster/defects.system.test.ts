/** Plants a defect at each stage of a batch's path. Every subscriber must get all messages, or else a gap. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { BroadcastMachine } from "../../../src/broadcast/internal/machine.ts"
import { RumorSender } from "../../../src/broadcast/internal/rumorSender.ts"
import { RumorStore } from "../../../src/broadcast/internal/rumorStore.ts"
import { SeenRumors } from "../../../src/broadcast/internal/seenRumors.ts"
import { Logs } from "../../../src/topic/internal/log.ts"
import { Progress } from "../../../src/topic/internal/progress.ts"
import { Publisher } from "../../../src/topic/internal/publisher.ts"
import { Receiver } from "../../../src/topic/internal/receiver.ts"
import { Sequence } from "../../../src/topic/internal/sequence.ts"
import { Channels } from "../../../src/topic/internal/streams/channels.ts"
import * as Plant from "../../planted/plant.ts"
import { agree, Feed, listen } from "./helpers.ts"

const stages: ReadonlyArray<readonly [{ readonly name: string; readonly prototype: object }, string]> = [
  [Publisher, "maxBatchSize"],
  [BroadcastMachine, "createBatch"],
  [Logs, "append"],
  [Publisher, "spread"],
  [RumorStore, "add"],
  [SeenRumors, "add"],
  [Receiver, "onBatch"],
  [Sequence, "add"],
  [Sequence, "release"],
  [Channels, "deliver"],
  [RumorSender, "mail"],
  [Progress, "onPublished"]
]

/** Publishes a burst of five messages, which travel in two batches. The publisher then stops. */
const run = () =>
  Simulation.runUnsafe({ nodes: 2, layer: Feed.layer }, (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      const subscribers = [yield* listen(sim, "n0"), yield* listen(sim, "n1")]
      let accepted = 0
      const publish = Feed.use((feed) => Effect.map(feed.publish({ sentAt: 0, padding: "" }), () => accepted++))
      yield* sim.on("n0", Effect.forkScoped(Effect.ignore(Effect.replicateEffect(publish, 5))))
      yield* Effect.all([sim.advance("3 seconds"), sim.stop("n0"), sim.advance("10 seconds")])
      return { accepted, subscribers }
    }))

describe.each(stages.map(([owner, method]) => ({ owner, method, name: `${owner.name}.${method}` })))(
  "a defect in $name",
  ({ method, owner }) => {
    it.each([[1], [2], [3], [4], [2, 3]])("causes no silent loss and no repetition, in call %i", (...failingCalls) => {
      let calls = 0
      const prototype = owner.prototype as Record<string, (...input: Array<unknown>) => unknown>
      const defect = Plant.method(prototype, method, (sound) =>
        function(this: unknown, ...input) {
          calls++
          if (failingCalls.includes(calls)) throw new Error("planted")
          return sound.apply(this, input)
        })
      const { accepted, subscribers } = Plant.during(defect, run)
      for (const { gaps, messages } of subscribers) {
        assert.isTrue(messages >= accepted || gaps > 0, `${messages} of ${accepted} messages, and no gap`)
        // a call that fails with `Broken` may still have published its message
        assert.isAtMost(messages, Math.min(5, accepted + 1))
      }
    })
  }
)
