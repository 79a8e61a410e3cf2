import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import { defaultMaxDatagramSize } from "@effect-gossip/core/Transport"
import { VirtualTime } from "@effect-gossip/testkit/VirtualTime"
import { assert } from "@effect/vitest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type { Register } from "./fixture.ts"
import { agree, command, contentOf, eventually, everyoneSees, section } from "./helpers.ts"

export const traffic = (test: Register): void => {
  test(
    "no datagram exceeds the limit of the transport, even with long names and metadata",
    (fixture) =>
      Effect.gen(function*() {
        const { bounds, names, sim } = fixture
        const limit = defaultMaxDatagramSize
        let largest = 0
        yield* sim.network.observe((event) => {
          if (event._tag === "DatagramSent") largest = Math.max(largest, event.payload.length)
        })
        yield* agree(fixture)
        // all nodes announce new metadata at the same time
        let said = 0
        for (const name of names) {
          said += yield* command(fixture, name, (membership) => {
            // the section needs some bytes for its name and length
            const content = new Uint8Array(membership.maxMetadataSize - 10).fill(1)
            return Effect.as(membership.setMetadata(section, content), content.length)
          })
        }
        yield* sim.crash(names.at(-1)!)
        // a datagram has space for only a few updates, so more updates need more time
        const bound = Duration.times(bounds.updated, Math.ceil(said / limit))
        for (const name of sim.running()) {
          const check = everyoneSees(fixture, name, (member) => member !== undefined && contentOf(member)[0] === 1)
          yield* eventually(fixture, `expected all nodes to know the metadata of ${name}`, bound, check)
        }
        yield* sim.advance(bounds.crashed)
        for (const name of sim.running()) {
          // the transport refuses larger datagrams
          for (const reason of ["SendFailed", "TooLarge"]) {
            assert.strictEqual(sim.count(name, GossipMetrics.drops, { reason }), 0, `${reason} at ${name}`)
          }
        }
        assert.isAtMost(largest, limit)
      }),
    (nodes) => ({ nodes: Array.from({ length: nodes }, (_, index) => `${index}`.padStart(128, "n")) })
  )

  test(
    "closed nodes send nothing and leave no timers",
    (fixture) =>
      Effect.gen(function*() {
        const { names, sim } = fixture
        const time = yield* VirtualTime
        const timersBefore = time.counters().pendingTimers
        for (const name of names) yield* sim.start(name)
        yield* agree(fixture)
        yield* sim.crash(names.at(-1)!)
        yield* sim.advance("2 seconds")
        // the nodes stop one after another, so the last ones leave an almost empty cluster
        for (const name of names.slice(0, -1)) yield* sim.stop(name)
        // wait until all messages have arrived
        yield* sim.advance("1 second")
        const before = sim.network.totals()
        assert.strictEqual(time.counters().pendingTimers, timersBefore, "remaining timers")
        yield* sim.advance("10 minutes")
        const after = sim.network.totals()
        assert.strictEqual(after.datagramsSent, before.datagramsSent)
        assert.strictEqual(after.connections, before.connections)
      }),
    () => ({ start: false })
  )
}
