import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Cause from "effect/Cause"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as GossipMetrics from "../../src/internal/reporting/metrics.ts"
import { Membership, MembershipProtocol } from "../../src/membership/Membership.ts"
import * as Swim from "../../src/membership/Swim.ts"
import type { LocalNode } from "../../src/node/LocalNode.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"
import { failureOf } from "../support/failures.ts"
import { scaled } from "../support/scale.ts"

class Calls extends RpcGroup.make(
  Rpc.make("Wait", { payload: { id: Schema.Int, seconds: Schema.Finite }, success: Schema.String }),
  Rpc.make("Count", { payload: { step: Schema.Finite }, success: Schema.Int, stream: true }),
  Rpc.make("Echo", { payload: { text: Schema.String }, success: Schema.String }),
  Rpc.make("Fail", { success: Schema.Void, error: Schema.Literal("sold out") }),
  Rpc.make("Break"),
  Rpc.make("Fill", { payload: { length: Schema.Int }, success: Schema.String })
) {}

/** Records the calls that the handlers receive on all nodes. */
class Log {
  started: Array<number> = []
  interrupted = 0
  counted = 0
}

const server = (log: Log) =>
  MemberRpc.layerServer(Calls).pipe(
    Layer.provide(Calls.toLayer({
      Wait: ({ id, seconds }, { headers }) =>
        Effect.suspend(() => {
          log.started.push(id)
          return Effect.as(Effect.sleep(seconds * 1000), MemberRpc.caller(headers))
        }).pipe(Effect.onInterrupt(() => Effect.sync(() => log.interrupted++))),
      Count: ({ step }) =>
        Stream.iterate(0, (n) => n + 1).pipe(
          Stream.rechunk(1),
          Stream.tap(() => Effect.andThen(Effect.sync(() => log.counted++), Effect.sleep(step))),
          Stream.ensuring(Effect.sync(() => log.interrupted++))
        ),
      Echo: ({ text }) => Effect.succeed(text),
      Fail: () => Effect.fail("sold out" as const),
      Fill: ({ length }) => Effect.succeed("x".repeat(length)),
      Break: () => Effect.die(new Error("planted defect"))
    }))
  )

/** Adds a defect to the membership protocol of one node. It occurs once, `after` milliseconds after the start. */
const breaking = (after: number, isToBreak: (id: string) => boolean) =>
  Layer.effect(
    MembershipProtocol,
    Effect.map(MembershipProtocol, (inner): MembershipProtocol["Service"] => (options) => {
      const protocol = inner(options)
      return {
        ...protocol,
        make: (context, saved) => {
          if (saved === undefined && isToBreak(context.id)) {
            context.setTimer(after, () => {
              throw new Error("planted defect")
            })
          }
          return protocol.make(context, saved)
        }
      }
    })
  ).pipe(Layer.provide(Swim.layer()))

type Sim = Simulation.Simulation<never>

/** Runs a cluster of three nodes that serve `Calls`. */
const cluster = <E>(
  test: (sim: Sim, log: Log) => Effect.Effect<void, E, Scope.Scope>,
  options?: Pick<Simulation.Options, "allowDefects" | "parts" | "seed">
) => {
  const log = new Log()
  Simulation.runSync({ nodes: 3, seed: 1, layer: server(log), ...options }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "9 seconds" })
      yield* test(sim, log)
    }))
}

/** Starts calls in the process of a node. The fibers of the calls end with the process. */
const start = <A, E>(
  sim: Sim,
  name: string,
  call: (client: MemberRpc.Client<RpcGroup.Rpcs<typeof Calls>>) => Effect.Effect<A, E, LocalNode | Membership>
) =>
  sim.on(
    name,
    Effect.flatMap(MemberRpc.client(Calls), (client) => Effect.forkScoped(Effect.exit(call(client)))) as Effect.Effect<
      Fiber.Fiber<Exit.Exit<A, E>>,
      never,
      LocalNode | Membership | Scope.Scope
    >
  )

/** Returns `reason._tag` of an `RpcClientError`. */
const reasonOf = <A, E>(exit: Exit.Exit<A, E | RpcClientError>): string => {
  const error = failureOf(exit)
  assert(typeof error === "object" && error !== null && "reason" in error)
  return (error.reason as { readonly _tag: string })._tag
}

describe("calls to members", () => {
  it("a call waits until its handler ends, and the handler gets the name of the caller", () => {
    // The longest timeout of a connection or of a client is one minute.
    const seconds = scaled(150, 3600)
    cluster((sim) =>
      Effect.gen(function*() {
        const call = yield* start(
          sim,
          "n0",
          (client) => client.to("n1").Wait({ id: 1, seconds }, { headers: { "Gossip-Caller": "forged" } })
        )
        yield* sim.advance(seconds * 1000)
        yield* sim.advance("1 second")
        assert.deepStrictEqual(yield* Fiber.join(call), Exit.succeed("n0"))
      })
    )
  })

  const ids = Array.from({ length: 200 }, (_, id) => id)

  /** Makes one call for each id over a link with loss and a partition of 2 s. Returns the ids of the successful calls. */
  const callThroughFaults = Effect.fnUntraced(function*(sim: Sim, loss: number) {
    const calls = yield* start(sim, "n0", (client) =>
      Effect.filter(
        ids,
        (id) => Effect.andThen(Effect.sleep(id * 20), Effect.isSuccess(client.to("n1").Wait({ id, seconds: 1 }))),
        { concurrency: "unbounded" }
      ))
    // the faults start when the connection is open
    yield* sim.advance("200 millis")
    yield* sim.inject(Fault.link(["n0"], { loss }))
    yield* sim.advance("1 second")
    yield* sim.inject(Fault.partition(["n0"], { for: "2 seconds" }))
    return yield* Effect.flatten(Fiber.join(calls))
  })

  it.each([1, 2, 3])(
    "each call runs exactly once in spite of 5 percent loss and a short partition, with seed %i",
    (seed) =>
      cluster(
        (sim, log) =>
          Effect.map(callThroughFaults(sim, 0.05), (succeeded) => {
            assert.sameMembers(succeeded, ids)
            assert.sameMembers(log.started, ids)
          }),
        { seed }
      )
  )

  // with 20% loss, TCP's pauses between retransmissions can exceed the 10 s after which the node resets a connection
  it.each([1, 2, 3])("no call runs twice with 20 percent loss and a short partition, with seed %i", (seed) =>
    cluster(
      (sim, log) =>
        Effect.gen(function*() {
          const succeeded = yield* callThroughFaults(sim, 0.2)
          yield* sim.advance("1 minute")
          assert.isNotEmpty(log.started)
          assert.includeMembers(log.started, succeeded)
          assert.strictEqual(new Set(log.started).size, log.started.length)
        }),
      { seed }
    ))

  it("the handler is interrupted when the caller is interrupted", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("5 seconds")
        assert.deepStrictEqual([log.started, log.interrupted], [[1], 0])
        yield* Fiber.interrupt(call)
        yield* sim.advance("1 second")
        assert.strictEqual(log.interrupted, 1)
      })
    )
  })

  it("a call ends with an interruption if the caller interrupts it", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        const call = yield* start(sim, "n0", (client) =>
          Effect.gen(function*() {
            const call = yield* Effect.forkChild(client.to("n1").Wait({ id: 1, seconds: 3600 }))
            yield* Effect.sleep("1 second")
            yield* Fiber.interrupt(call)
            return yield* Fiber.await(call)
          }))
        yield* sim.advance("2 seconds")
        const result = yield* Fiber.join(call)
        assert(Exit.isSuccess(result) && Exit.isFailure(result.value))
        assert.isTrue(Cause.hasInterruptsOnly(result.value.cause))
      })
    )
  })

  it("a call fails with a SocketCloseError when the member leaves during the call", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("1 second")
        yield* sim.stop("n1")
        yield* sim.advance("1 second")
        assert.strictEqual(reasonOf(yield* Fiber.join(call)), "SocketCloseError")
        assert.strictEqual(log.interrupted, 1)
      })
    )
  })

  it("the handler is interrupted within 4 s after the caller has left, although its process goes on", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("1 second")
        yield* sim.on("n0", Membership.use((membership) => membership.leave))
        yield* sim.advance("4 seconds")
        assert.strictEqual(log.interrupted, 1)
      })
    )
  })

  it("the handler of a call with discard goes on after the death of its caller", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }, { discard: true }))
        yield* sim.advance("1 second")
        yield* sim.crash("n0")
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual([log.started, log.interrupted], [[1], 0])
      })
    )
  })

  /** Crashes a node, and waits until another node has declared it dead. */
  const crashSeenBy = Effect.fnUntraced(function*(sim: Sim, crashed: string, observer: string) {
    yield* sim.crash(crashed)
    const isDead = Effect.map(sim.knownMembers(observer), (members) => members.some(({ status }) => status === "Dead"))
    yield* sim.until(isDead, { atMost: "20 seconds" })
    yield* sim.advance("1 millis")
  })

  it("a call fails as soon as a crashed member is declared dead", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("1 second")
        yield* crashSeenBy(sim, "n1", "n0")
        assert.isDefined(call.pollUnsafe())
        assert.strictEqual(reasonOf(yield* Fiber.join(call)), "SocketCloseError")
      })
    )
  })

  it("the handler is interrupted as soon as a crashed caller is declared dead", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("1 second")
        yield* crashSeenBy(sim, "n0", "n1")
        assert.strictEqual(log.interrupted, 1)
      })
    )
  })

  it.each([
    ["the link is missing", Fault.missingLink("n0", "n1")],
    ["only the requests are lost", Fault.oneWayPartition(["n0"], ["n1"])],
    ["only the answers are lost", Fault.oneWayPartition(["n1"], ["n0"])]
  ])("a running call fails within 15 s if the member stays alive, and %s", (_, fault) => {
    cluster((sim) =>
      Effect.gen(function*() {
        const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
        yield* sim.advance("1 second")
        yield* sim.inject(fault)
        yield* sim.advance("15 seconds")
        assert.isDefined(call.pollUnsafe())
        assert.strictEqual(reasonOf(yield* Fiber.join(call)), "SocketCloseError")
        assert.isFalse((yield* sim.events("n0")).some(({ _tag }) => _tag === "Died"))
      })
    )
  })

  for (const restarts of [false, true]) {
    it(`the handler is interrupted when the process of the caller ${restarts ? "restarts" : "dies"}`, () => {
      cluster((sim, log) =>
        Effect.gen(function*() {
          yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
          yield* sim.advance("1 second")
          yield* sim.crash("n0")
          if (restarts) yield* sim.start("n0")
          yield* sim.advance(restarts ? "3 seconds" : "20 seconds")
          assert.strictEqual(log.interrupted, 1)
        })
      )
    })

    it(`a call fails with a SocketCloseError when the member ${restarts ? "restarts" : "dies"} during the call`, () => {
      cluster((sim) =>
        Effect.gen(function*() {
          const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 3600 }))
          yield* sim.advance("1 second")
          yield* sim.crash("n1")
          if (restarts) yield* sim.start("n1")
          yield* sim.advance(restarts ? "3 seconds" : "20 seconds")
          assert.strictEqual(reasonOf(yield* Fiber.join(call)), "SocketCloseError")
        })
      )
    })
  }

  for (const name of ["n0", "n1"]) {
    const role = name === "n0" ? "calling" : "called"
    it(`a call succeeds, and is not repeated, when a protocol of the ${role} node restarts`, () => {
      cluster((sim, log) =>
        Effect.gen(function*() {
          const call = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 15 }))
          yield* sim.advance("20 seconds")
          assert.strictEqual(sim.count(name, GossipMetrics.protocolRestarts), 1)
          assert.deepStrictEqual(yield* Fiber.join(call), Exit.succeed("n0"))
          assert.deepStrictEqual([log.started, log.interrupted], [[1], 0])
        }), { parts: breaking(10_000, (id) => id === name), allowDefects: true })
    })
  }

  it("a call fails with a SocketOpenError if the cluster has no such member, or the member does not answer", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        const unknown = yield* start(sim, "n0", (client) => client.to("n9").Echo({ text: "" }))
        yield* sim.advance("10 millis")
        assert.strictEqual(reasonOf(yield* Fiber.join(unknown)), "SocketOpenError")
        yield* sim.crash("n1")
        const dead = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 0 }))
        yield* sim.advance("20 seconds")
        assert.strictEqual(reasonOf(yield* Fiber.join(dead)), "SocketOpenError")
        assert.deepStrictEqual(log.started, [])
      })
    )
  })

  it("a call fails with the error of the RPC, or with an RpcClientDefect if the handler has a defect", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        const other = yield* start(sim, "n0", (client) => client.to("n1").Wait({ id: 1, seconds: 5 }))
        const failed = yield* start(sim, "n0", (client) => client.to("n1").Fail())
        const broken = yield* start(sim, "n0", (client) => client.to("n1").Break())
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(yield* Fiber.join(failed), Exit.fail("sold out" as const))
        assert.strictEqual(reasonOf(yield* Fiber.join(broken)), "RpcClientDefect")
        assert.deepStrictEqual(yield* Fiber.join(other), Exit.succeed("n0"))
      }), { allowDefects: true })
  })

  it("a call can send a large payload over a slow link, but not more than 16 MiB", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.link(["n0"], { bandwidth: 1_000_000, latency: 20 }))
        const text = "x".repeat(10_000_000)
        const call = yield* start(sim, "n0", (client) => client.to("n1").Echo({ text }))
        const request = yield* start(sim, "n0", (client) => client.to("n2").Echo({ text: "x".repeat(17_000_000) }))
        const response = yield* start(sim, "n0", (client) => client.to("n2").Fill({ length: 17_000_000 }))
        yield* sim.advance("1 minute")
        assert.strictEqual(reasonOf(yield* Fiber.join(request)), "RpcClientDefect")
        assert.strictEqual(reasonOf(yield* Fiber.join(response)), "RpcClientDefect")
        const exit = yield* Fiber.join(call)
        assert.isTrue(Exit.isSuccess(exit) && exit.value === text)
      }), { allowDefects: true })
  })

  it("a large answer delays the other calls of its client, but not those of a second client", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        // the answer needs 4 s on this link
        yield* sim.inject(Fault.link(["n0"], { bandwidth: 1_000_000, latency: 20 }))
        const calls = yield* start(sim, "n0", (client) =>
          Effect.gen(function*() {
            const second = yield* MemberRpc.client(Calls)
            const millisOf = (caller: typeof client) =>
              Effect.map(Effect.timed(caller.to("n1").Echo({ text: "" })), ([time]) => Duration.toMillis(time))
            yield* Effect.forkChild(client.to("n1").Fill({ length: 4_000_000 }))
            yield* Effect.sleep("500 millis")
            return yield* Effect.all([millisOf(client), millisOf(second)], { concurrency: 2 })
          }).pipe(Effect.scoped))
        yield* sim.advance("10 seconds")
        const [same, other] = yield* Effect.flatten(Fiber.join(calls))
        assert.isAbove(same, 3000)
        assert.isBelow(other, 1000)
      })
    )
  })

  it("the caller gets each element of an endless stream immediately, and the handler waits if the caller is slow", () => {
    cluster((sim, log) =>
      Effect.gen(function*() {
        const seen: Array<number> = []
        const reading = yield* start(
          sim,
          "n0",
          (client) =>
            Stream.runForEach(
              client.to("n1").Count({ step: 100 }),
              (n) => Effect.andThen(Effect.sync(() => seen.push(n)), n === 50 ? Effect.sleep("1 minute") : Effect.void)
            )
        )
        yield* sim.advance("4 seconds")
        assert.isAtLeast(seen.length, 35)
        yield* sim.advance("50 seconds")
        assert.strictEqual(seen.length, 51)
        assert.isBelow(log.counted, 100)
        yield* Fiber.interrupt(reading)
        yield* sim.advance("1 second")
        const { counted } = log
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual([log.interrupted, log.counted], [1, counted])
      })
    )
  })

  it("a call to all members returns a result or an error for each of them", () => {
    cluster((sim) =>
      Effect.gen(function*() {
        const all = yield* start(
          sim,
          "n0",
          (client) =>
            client.toAll((member, id) => id === "n2" ? Effect.fail("not n2") : Effect.orDie(member.Echo({ text: id })))
        )
        yield* sim.advance("1 second")
        const exit = yield* Fiber.join(all)
        assert(Exit.isSuccess(exit))
        assert.deepStrictEqual(
          exit.value,
          new Map<string, Exit.Exit<string, string>>([
            ["n0", Exit.succeed("n0")],
            ["n1", Exit.succeed("n1")],
            ["n2", Exit.fail("not n2")]
          ]) as never
        )
      })
    )
  })
})

describe("calls during random faults", () => {
  it("during random faults, calls are executed at most once, and all of them end", () => {
    const nodes = ["n0", "n1", "n2", "n3"]
    const log = new Log()
    // no two runs use the same ids
    let first = 0
    const found = Simulation.explore({
      nodes,
      seeds: scaled(1, 300),
      maxShrinks: 20,
      faults: Fault.arbitraryUnsafe(nodes, {
        kinds: ["Crash", "Pause", "Partition", "OneWayPartition", "Link", "ResetConnections"],
        from: "5 seconds",
        within: "20 seconds",
        longest: "15 seconds",
        moves: false
      }),
      layer: server(log),
      program: (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
          first += 300
          const open = new Map<number, { readonly caller: string; readonly startCount: number }>()
          const succeeded: Array<number> = []
          for (let id = first; id < first + 300; id++) {
            const caller = nodes[id % 4]!
            yield* sim.advance("100 millis")
            if (!sim.running().includes(caller)) continue
            open.set(id, { caller, startCount: sim.startCountOf(caller) })
            yield* start(
              sim as Sim,
              caller,
              (client) =>
                client.to(nodes[(id * 7 + 1) % 4]!).Wait({ id, seconds: id % 5 }).pipe(
                  Effect.tap(() => Effect.sync(() => succeeded.push(id))),
                  Effect.onExit(() => Effect.sync(() => open.delete(id)))
                )
            ).pipe(Effect.ignore)
          }
          yield* sim.heal
          yield* sim.advance("40 seconds")
          const hanging = [...open].filter(([, { caller, startCount }]) => sim.startCountOf(caller) === startCount)
          assert.deepStrictEqual(hanging, [])
          const started = log.started.filter((id) => id >= first)
          assert.strictEqual(new Set(started).size, started.length)
          assert.includeMembers(started, succeeded)
          assert.isAbove(succeeded.length, 20)
        })
    })
    assert(found._tag === "Passed", Simulation.format(found))
  })
})

it("a simulation with answered calls repeats exactly, even after other calls in the same process", () => {
  const Ids = RpcGroup.make(Rpc.make("GetId", { success: Schema.String }))
  const handlers = Ids.toLayer({ GetId: (_, { requestId }) => Effect.succeed(String(requestId)) })
  const callTwice = Effect.flatMap(MemberRpc.client(Ids), ({ to }) => Effect.replicateEffect(to("n1").GetId(), 2))
  const run = () =>
    Simulation.runSync(
      { nodes: 2, seed: 1, layer: Layer.provide(MemberRpc.layerServer(Ids), handlers) },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "9 seconds" })
          const ids = yield* sim.on("n0", Effect.scoped(callTwice))
          return { ids, hash: sim.traceHash() }
        })
    )
  const first = run()
  assert.notStrictEqual(first.ids[0], first.ids[1])
  assert.deepStrictEqual(run(), first)
})
