import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as TestClock from "effect/testing/TestClock"
import * as Interceptor from "../../../../testkit/test/support/interceptor.ts"
import * as Address from "../../../src/Address.ts"
import * as Gossip from "../../../src/Gossip.ts"
import { toUtf8 } from "../../../src/internal/encoding/bytes.ts"
import * as Swim from "../../../src/membership/Swim.ts"
import { type Part, Status } from "../../../src/node/Status.ts"
import * as StatusExchange from "../../../src/observability/internal/statusExchange.ts"
import { Overview } from "../../../src/observability/Overview.ts"
import * as MemoryTransport from "../../../src/transport/MemoryTransport.ts"
import { Transport } from "../../../src/transport/Transport.ts"

/** Removes all bytes that a node sends for its status document. */
const hanging = Layer.effect(
  Transport,
  Transport.useSync((inner) =>
    Interceptor.transport(inner, ({ bytes, kind }) => kind === "Data" ? new Uint8Array() : bytes)
  )
)

/** Starts three nodes, of which `n3` has a further part in its document, or hangs. Returns the service of `n1`. */
const observe = Effect.fnUntraced(function*(part: Effect.Effect<Part> | "hangs") {
  const network = yield* Layer.build(MemoryTransport.layerNetwork)
  const [first, , third] = yield* Effect.forEach(
    [1, 2, 3],
    (index) =>
      Gossip.layer({ name: `n${index}`, seeds: ["10.0.0.1:7946"] }).pipe(
        Layer.provide(index === 3 && part === "hangs" ? hanging : Layer.empty),
        Layer.provide([
          Swim.layer(),
          Layer.fresh(MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${index}:7946`) }))
        ]),
        Layer.provide(Layer.succeedContext(network)),
        Layer.build
      )
  )
  if (part !== "hangs") yield* Context.get(third!, Status).add(part)
  yield* TestClock.adjust("1 second")
  return Context.get(first!, Overview)
})

const unusable: Record<string, [part: Effect.Effect<Part> | "hangs", reason: RegExp]> = {
  "does not answer": ["hangs", /within 2 s/],
  "sends too much": [Effect.succeed({ sections: { large: "x".repeat(1024 * 1024) } }), /larger than 1 MiB/],
  "sends an invalid document": [
    Effect.succeed({ topics: [{ name: "News", published: 0.5, delivered: 0, backlog: 0 }] }),
    /invalid/
  ]
}

describe("Overview", () => {
  for (const [title, [part, reason]] of Object.entries(unusable)) {
    it.effect(`a member that ${title} counts as unresponsive`, () =>
      Effect.gen(function*() {
        const asking = yield* Effect.forkChild((yield* observe(part)).get)
        yield* TestClock.adjust("2 seconds")
        const { reports, unresponsive } = yield* Fiber.join(asking)
        assert.deepStrictEqual(reports.map(({ document }) => document.name), ["n1", "n2"])
        assert.deepStrictEqual(unresponsive.map(({ name }) => name), ["n3"])
        assert.match(unresponsive[0]!.reason, reason)
      }))
  }

  it.effect("a member cannot send the document of another node", () =>
    Effect.gen(function*() {
      const { reports } = yield* (yield* observe(Effect.succeed({}))).get
      const bytes = toUtf8(JSON.stringify(reports[0]!.document))
      assert.include(yield* Effect.flip(StatusExchange.read("n2", bytes)), "another node")
    }))

  it.effect("only calls that overlap share one request", () =>
    Effect.gen(function*() {
      let requests = 0
      const { get: overview } = yield* observe(Effect.sync(() => ({ sections: { requests: ++requests } })))
      const before = requests
      yield* Effect.all([overview, overview], { concurrency: 2 })
      yield* overview
      assert.strictEqual(requests - before, 2)
    }))
})
