import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { constVoid } from "effect/Function"
import { builtIn } from "../../../src/node/builtInProtocol.ts"
import { LocalNode } from "../../../src/node/LocalNode.ts"
import type { Machine } from "../../../src/node/Protocol.ts"

const Piece = Schema.TaggedStruct("Piece", {})

interface Pieces extends Machine<typeof Piece.Type> {
  readonly send: (size: number) => void
}

it.simulation(
  "a bulk message above maxRequestSize does not break the connection for later ones",
  { nodes: 2, gossip: { maxRequestSize: 16 * 1024 } },
  (sim) =>
    Effect.gen(function*() {
      const sizes: Array<number | undefined> = []
      const attach = LocalNode.use((node) =>
        node.attach(builtIn<typeof Piece.Type, Pieces>({
          name: "pieces",
          messages: Schema.Union([Piece]),
          make: ({ sendBulk }) => ({
            start: constVoid,
            receive: (_sender, _message, _encoded, attachment?: Uint8Array) => sizes.push(attachment?.length),
            send: (size) =>
              sendBulk(sim.nodes[1]!.address, { _tag: "Piece" }, { open: true, attachment: new Uint8Array(size) })
          })
        }))
      )
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const [sender] = [yield* sim.on("n0", attach), yield* sim.on("n1", attach)]
      const send = (size: number) => sim.on("n0", sender.ask((machine) => machine.send(size)))
      // the first message opens the connection
      yield* send(1)
      yield* sim.advance(100)
      sizes.length = 0
      yield* send(20_000)
      yield* send(10_000)
      yield* sim.advance(100)
      assert.deepStrictEqual(sizes, [10_000])
    })
)
