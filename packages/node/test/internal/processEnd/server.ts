/** Prints the port, and then the totals of what it has received, whenever they change. */
import { Address, Broadcast, LocalNode, Readiness } from "@effect-gossip/core"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect } from "effect"
import { Count, Main, News, Texts, Users } from "./services.ts"

Effect.gen(function*() {
  const totals = { map: 0, crdt: 0, topic: 0, broadcast: 0, presence: 0 }
  const count = (kind: keyof typeof totals): void => {
    totals[kind]++
  }
  yield* (yield* News).listen({ onMessage: () => Effect.sync(() => count("topic")), onGap: () => Effect.void })
  yield* (yield* Broadcast.Broadcast).subscribe("raw", { onRumor: () => count("broadcast") })
  // The entries of a presence disappear with their owner, so count their arrivals.
  yield* (yield* Users).listen((change) =>
    change._tag === "Joined" ? Effect.sync(() => count("presence")) : Effect.void
  )
  yield* (yield* Readiness.Readiness).await
  console.log(`port ${Address.parts((yield* LocalNode.LocalNode).address).port}.`)
  let printed = ""
  while (true) {
    totals.map = (yield* (yield* Texts).keys).length
    totals.crdt = yield* (yield* Count).value
    const line = JSON.stringify(totals)
    if (line !== printed) console.log(line)
    printed = line
    yield* Effect.sleep(50)
  }
}).pipe(Effect.scoped, Effect.provide(Main), NodeRuntime.runMain)
