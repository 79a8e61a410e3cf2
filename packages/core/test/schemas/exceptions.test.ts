/** An exception travels only in `Schema.Defect()`, as "Handle a failed call" in `docs/rpc.md` says. */
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Result, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { binary } from "../../src/internal/encoding/valueCodec.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

class Denied extends Schema.TaggedError<Denied>()("Denied", {}) {}

/** Like an exception from another realm, it does not inherit from our `Error`. */
const foreignError: unknown = Object.setPrototypeOf(new Error("a"), {})

it.each<[string, unknown]>([
  ["an Error", new Error("a")],
  ["an error of Effect", new Denied()],
  ["a DOMException", new DOMException("a")],
  ["an Error from another realm", foreignError]
])("refuses %s in Schema.Unknown, and names the remedy", (_, cause) => {
  const problem = Result.getOrThrow(Result.flip(binary(Schema.Unknown).encode({ cause })))
  assert.include(problem, "use `Schema.Defect()`")
})

/** Returns the error that a caller gets if the handler's error has an exception in a field with this schema. */
const errorWith = (cause: Schema.Codec<unknown, unknown>) => {
  class PrintFailed extends Schema.TaggedError<PrintFailed>()("PrintFailed", { cause }) {}
  const Printer = RpcGroup.make(Rpc.make("Print", { error: PrintFailed }))
  const exception = Object.assign(new RangeError("out of paper"), { code: 5 })
  const handlers = Printer.toLayer({ Print: () => Effect.fail(new PrintFailed({ cause: exception })) })
  const layer = Layer.provide(MemberRpc.layerServer(Printer), handlers)
  const call = Effect.flatMap(MemberRpc.client(Printer), (client) => Effect.flip(client.to("n1").Print()))
  return Simulation.runSync(
    { nodes: 2, layer, minimumLogLevel: "None", allowDefects: true },
    (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "5 seconds" }), sim.on("n0", call))
  )
}

it("tells a caller the remedy if an error has an exception in Schema.Unknown", () => {
  assert.match(errorWith(Schema.Unknown).message, /RpcClientDefect.*use `Schema\.Defect\(\)`/s)
})

it("gives a caller the name and the message of an exception in Schema.Defect()", () => {
  const { _tag, cause } = errorWith(Schema.Defect())
  assert.strictEqual(_tag, "PrintFailed")
  assert.instanceOf(cause, Error)
  assert.strictEqual(String(cause), "RangeError: out of paper")
  assert.notProperty(cause, "code")
})
