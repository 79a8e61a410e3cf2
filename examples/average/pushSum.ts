/** Push-sum (Kempe, Dobra and Gehrke 2003, §2), which starts again in each epoch (Jelasity et al. 2005, §4.1). */
import { Protocol } from "@effect-gossip/core"
import { Metric, Schema } from "effect"
import { fieldId } from "effect/encoding/SchemaBinary"

/** The length of a round, in milliseconds. */
export const interval = 200

export const roundsPerEpoch = 50

const Share = Schema.TaggedStruct("average/Share", {
  epoch: Schema.Int.pipe(fieldId(1)),
  sum: Schema.Finite.pipe(fieldId(2)),
  weight: Schema.Finite.check(Schema.isGreaterThan(0)).pipe(fieldId(3))
})

const epochs = Metric.counter("average_epochs_total", { description: "Epochs that this node has begun" })

/** `read` returns the number of this node. The node calls it at the start of each epoch. */
export const pushSum = (read: () => number) =>
  Protocol.make({
    name: "push-sum",
    messages: Schema.Union([Share]),
    make: (context) => {
      let state = { epoch: 0, round: 0, sum: read(), weight: 1 }
      let mean: number | undefined
      let members = context.members.version

      const beginEpoch = (epoch: number) => {
        // Use the result only if this node has taken part in most of the epoch, and the members have not changed.
        const isComplete = state.round > roundsPerEpoch / 2 && members === context.members.version
        if (isComplete) mean = state.sum / state.weight
        members = context.members.version
        state = { epoch, round: 0, sum: read(), weight: 1 }
        context.count(epochs)
      }

      const round = () => {
        context.setTimer(interval, round)
        if (++state.round > roundsPerEpoch) beginEpoch(state.epoch + 1)
        const peer = Protocol.randomPeer(context)
        if (peer === undefined) return
        state.sum /= 2
        state.weight /= 2
        context.send(peer.address, Share.make({ epoch: state.epoch, sum: state.sum, weight: state.weight }))
      }

      return {
        start: round,
        receive: (_sender, share) => {
          if (share.epoch < state.epoch) return
          if (share.epoch > state.epoch) beginEpoch(share.epoch)
          state.sum += share.sum
          state.weight += share.weight
        },
        estimate: () => state.sum / state.weight,
        mean: () => mean
      }
    }
  })
