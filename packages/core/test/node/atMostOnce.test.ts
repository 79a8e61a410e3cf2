/** A command runs at most once, whatever causes the defect that cuts it off. */
import { Gossip, LocalNode, Protocol } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Fiber, Layer, Schema } from "effect"

const Give = Schema.TaggedStruct("tokens/Give", { count: Schema.Int })
const Taken = Schema.TaggedStruct("tokens/Taken", {})

const tokens = Protocol.make({
  name: "tokens",
  messages: Schema.Union([Give, Taken]),
  make: (context, saved: number | undefined) => {
    let balance = saved ?? 0
    return {
      start: () => {},
      receive: () => {},
      respond: (_sender, message) => {
        if (message._tag === "tokens/Give") balance += message.count
        return Taken.make({})
      },
      saveState: (isRepeated: boolean) => isRepeated ? undefined : balance,
      balance: () => balance,
      give: (count: number, onTaken: () => void) => {
        balance -= count
        context.request(context.members.at(0).address, Give.make({ count }), () => onTaken())
      }
    }
  }
})

class Tokens extends Context.Service<Tokens>()("Tokens", {
  make: LocalNode.LocalNode.use((node) => node.attach(tokens))
}) {}

const planted = (): never => {
  throw new Error("planted")
}

const options = { nodes: 2, layer: Layer.effect(Tokens, Tokens.make), allowDefects: true, link: { latency: 50 } }
const balance = Tokens.useSync(({ machine }) => machine().balance())
const give = Tokens.use(({ askCallback }) => askCallback<void>((machine, reply) => machine.give(10, reply)))

it.simulation(
  "a defect in another command does not repeat a command that waits for a response",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const giving = yield* sim.on("n0", Effect.forkScoped(Effect.isSuccess(give)))
      yield* sim.advance("10 millis")
      yield* sim.on("n0", Tokens.use(({ ask }) => Effect.ignore(ask(planted))))
      yield* sim.advance("10 seconds")
      assert.deepStrictEqual([yield* sim.on("n0", balance), yield* sim.on("n1", balance)], [-10, 10])
      assert.isFalse(yield* Fiber.join(giving))
    })
)

it.simulation(
  "a callback that throws causes only one defect, so the state survives",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const call = Tokens.use(({ askCallback }) => askCallback<void>((machine) => machine.give(10, planted)))
      yield* sim.on("n0", Effect.forkScoped(Effect.ignore(call)))
      yield* sim.advance("1 minute")
      assert.deepStrictEqual([yield* sim.on("n0", balance), yield* sim.on("n1", balance)], [-10, 10])
      assert.strictEqual(sim.count("n0", Gossip.Metrics.protocolRestarts), 1)
    })
)
