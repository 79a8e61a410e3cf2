import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { NodeServices } from "@effect/platform-node"
import { assert, it } from "@effect/vitest"
import { Effect, Logger, Option, Schema } from "effect"
import * as Path from "node:path"
import * as Processes from "../../../../tests/support/processes.ts"
import { temporaryDirectory } from "../nodes.ts"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

it.live("a new process does not start with an empty map while the old process is busy", () =>
  Effect.gen(function*() {
    const localDirectory = yield* temporaryDirectory
    const old = yield* Processes.start(Path.join(import.meta.dirname, "busyProcess.ts"), [localDirectory])
    yield* old.wrote(/busy/)

    const Node = NodeGossip.layer({ cluster: "shop", localDirectory, socket: false })
    // A record that is not renewed is stale after 4 s. The busy process may need longer than this test to send its map.
    const outcome = yield* Prices.use((prices) => prices.get("tea")).pipe(
      Effect.map(Option.match({ onNone: () => "an empty map", onSome: () => "the value" })),
      Effect.timeoutOrElse({ duration: "12 seconds", orElse: () => Effect.succeed("still waiting") }),
      Effect.tap(() => old.signal("SIGKILL")),
      Effect.provide(Gossip.provideNode(Prices.layer, Node)),
      Effect.provide(Logger.layer([]))
    )
    assert.oneOf(outcome, ["the value", "still waiting"])
  }).pipe(Effect.provide(NodeServices.layer)))
