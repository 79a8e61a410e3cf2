/** Three strategies spread one message among 30 simulated nodes. Change the loss or the seed, and run it again. */
import { Broadcast, DirectMail, DirectMailWithRepair, RumorMongering, Topic } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { Effect, Schema, Stream } from "effect"
import { styleText } from "node:util"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

const nodes = 30
const loss = 0.2
const seed = 1

const strategies = {
  "DirectMail: the origin sends to all nodes": DirectMail.layer(),
  "RumorMongering: each node tells two neighbors and random peers, until it loses interest": RumorMongering.layer({
    k: 2
  }),
  "DirectMailWithRepair, the default: nodes also announce what they have": DirectMailWithRepair.layer()
}

const fresh = styleText("yellow", "◆")
console.log(`One message, ${nodes} nodes, ${loss * 100}% packet loss`)
console.log(`· lacks the message   ${fresh} has just got it   ● has it`)

for (const [title, strategy] of Object.entries(strategies)) {
  console.log(`\n${title}`)
  Simulation.runSync({ nodes, seed, parts: strategy, layer: News.layer }, (sim) =>
    Effect.gen(function*() {
      const names = sim.running()
      const reached = new Set<string>()
      for (const name of names) {
        const receive = News.use((news) => Stream.runForEach(news.messages, () => Effect.sync(() => reached.add(name))))
        yield* sim.on(name, Effect.forkScoped(receive))
      }
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds", every: "500 millis" })
      yield* sim.inject(Fault.link(names, { loss, latency: "10 millis" }))
      yield* sim.on("n0", News.use((news) => news.publish("hello")))

      const start = sim.now()
      for (let time = 15; reached.size < nodes; time *= 2) {
        const before = new Set(reached)
        yield* sim.advance(start + time - sim.now())
        if (reached.size === before.size) continue
        const row = names.map((name) => {
          if (before.has(name)) return "●"
          return reached.has(name) ? fresh : "·"
        }).join(" ")
        console.log(`  by ${String(time).padStart(4)} ms  ${row}  ${String(reached.size).padStart(2)}`)
      }

      yield* sim.advance("2 seconds")
      const copies = names.map((name) => sim.count(name, Broadcast.Metrics.payloadMessages))
      console.log(
        `  copies sent: ${copies.reduce((a, b) => a + b)} in total, ${Math.max(...copies)} by the busiest node`
      )
    }))
}

console.log("\nIf a strategy misses a node, anti-entropy repairs the loss after a second or more.")
