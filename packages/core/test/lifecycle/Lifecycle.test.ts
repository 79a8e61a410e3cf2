import { Discovery, Lifecycle, Membership, Readiness } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { isReady, run } from "../support/deploys.ts"

/** A handoff whose data only the given member can take. `given` gets the name of each receiver. */
const layerHandoff = (taker: string, given: Array<string>) =>
  Layer.effectDiscard(Effect.gen(function*() {
    const lifecycle = yield* Lifecycle.Lifecycle
    const handoff: Lifecycle.Handoff = {
      name: "the counts",
      isEmpty: () => false,
      statusOf: ({ id }) => Effect.succeed(id === taker ? "Staying" : "Leaving"),
      transfer: ({ id }) => Effect.sync(() => given.push(id) > 0)
    }
    yield* lifecycle.addHandoff(handoff)
    yield* Effect.addFinalizer(() => lifecycle.runHandoff(handoff))
  }))

const throws = (): never => {
  throw new Error("a mistake")
}

const broken: Lifecycle.Handoff = {
  name: "the broken handoff",
  isEmpty: throws,
  revision: throws,
  statusOf: throws,
  transfer: throws
}

const Broken = Layer.effectDiscard(Lifecycle.Lifecycle.use((lifecycle) => lifecycle.addHandoff(broken)))

describe("Lifecycle", () => {
  it.each(["leave", "stop"])("runs the other handoffs if one has a defect, in a %s", (end) => {
    const given: Array<string> = []
    const layer = layerHandoff("n0", given).pipe(Layer.provide(layerHandoff("n0", given)), Layer.provide(Broken))
    Simulation.runSync(
      { nodes: 2, allowDefects: true, layer: (_, index) => index === 1 ? layer : Layer.empty },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* end === "stop" ? sim.stop("n1") : sim.on("n1", Membership.Membership.use(({ leave }) => leave))
          yield* sim.advance("1 second")
          assert.deepStrictEqual(given, ["n0", "n0"])
          assert.strictEqual((yield* sim.on("n0", Membership.Membership)).getUnsafe("n1")?.status, "Left")
        })
    )
  })

  it("joins although a listener throws", () => {
    const layer = Layer.effectDiscard(
      Lifecycle.Lifecycle.use(({ isJoining, onRefusal }) => onRefusal(() => !isJoining() && throws()))
    )
    Simulation.runSync(
      { nodes: 2, allowDefects: true, layer: (_, index) => index === 1 ? layer : Layer.empty },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.on("n1", Lifecycle.Lifecycle.use(({ joined }) => Effect.timeout(joined, "1 second")))
        })
    )
  })

  it("gives an application's data to a member that stays, once for each leave", () => {
    const given: Array<string> = []
    Simulation.runSync({ nodes: 4, layer: layerHandoff("n1", given) }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        yield* sim.stop("n3")
        assert.deepStrictEqual(given, ["n1"])

        const lifecycle = yield* sim.on("n2", Lifecycle.Lifecycle)
        assert.isFalse(lifecycle.isLeaving())
        yield* sim.on("n2", Membership.Membership.use(({ leave }) => leave))
        assert.isTrue(lifecycle.isLeaving())
        yield* sim.stop("n2")
        assert.deepStrictEqual(given, ["n1", "n1"])
      }))
  })

  it("runs a handoff that is an instance of a class", () => {
    class Counts implements Lifecycle.Handoff {
      readonly name = "the counts"
      readonly receivers: Array<string> = []
      isEmpty() {
        return false
      }
      statusOf() {
        return Effect.succeed("Staying" as const)
      }
      transfer({ id }: { readonly id: string }) {
        return Effect.sync(() => this.receivers.push(id) > 0)
      }
    }
    run(
      { nodes: 2, layer: Layer.empty },
      Effect.fnUntraced(function*(sim) {
        const counts = new Counts()
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", Lifecycle.Lifecycle.use((lifecycle) => lifecycle.runHandoff(counts)))
        assert.deepStrictEqual(counts.receivers, ["n1"])
      })
    )
  })

  it.each([true, false])(
    "gives the data to one member of each zone only with `isForEachZone` (%s)",
    (isForEachZone) => {
      const given = new Set<string>()
      const handoff: Lifecycle.Handoff = {
        name: "the counts",
        isForEachZone,
        isEmpty: () => false,
        statusOf: () => Effect.succeed("Staying"),
        transfer: ({ id }) => Effect.as(Effect.sync(() => given.add(id)), true)
      }
      const layer = Layer.effectDiscard(Lifecycle.Lifecycle.use((lifecycle) => lifecycle.addHandoff(handoff)))
      run(
        { nodes: 3, layer, gossip: ({ name }) => ({ zone: `zone-${name}` }) },
        Effect.fnUntraced(function*(sim) {
          yield* sim.advance("3 seconds")
          yield* sim.on("n0", Membership.Membership.use(({ leave }) => leave))
          assert.strictEqual(given.size, isForEachZone ? 2 : 1)
        })
      )
    }
  )

  it.each([true, false])(
    "starting nodes wait for a discovered node that refuses connections only with `listsOnlyRunningNodes` (%s)",
    (listsOnlyRunningNodes) => {
      const listed: Array<string> = []
      const register = () => Effect.succeed({ lookup: Effect.sync(() => [...listed]) })
      const parts = Layer.succeed(Discovery.Discovery, { register, listsOnlyRunningNodes })
      run(
        { nodes: 3, start: false, parts, gossip: { seeds: [] } },
        Effect.fnUntraced(function*(sim: Simulation.Simulation) {
          yield* sim.start("n0")
          yield* sim.kill("n0")
          listed.push(...sim.nodes.map(({ address }) => String(address)))
          for (const name of ["n1", "n2"]) yield* sim.start(name)
          yield* sim.advance("10 seconds")
          assert.strictEqual(yield* sim.on("n1", isReady), !listsOnlyRunningNodes)
        })
      )
    }
  )

  it("waits for a seed that times out, and then does not say that a node with members is alone", () =>
    run(
      { nodes: 3, start: false, gossip: { seeds: ["n0", "n1", "n2"] } },
      Effect.fnUntraced(function*(sim: Simulation.Simulation, lines: ReadonlyArray<string>) {
        yield* sim.partition(["n2"])
        for (const name of ["n0", "n1", "n2"]) yield* sim.start(name)
        yield* sim.advance("25 seconds")
        const missing = yield* sim.on("n0", Readiness.Readiness.use(({ check }) => check))
        assert.deepInclude(missing, { name: "joined", reason: "no ready seed has answered yet" })
        yield* sim.advance("10 seconds")
        assert.isTrue(yield* sim.on("n0", isReady))
        const endings = lines.flatMap((line) => /this node continues [^.]+/.exec(line) ?? [])
        assert.sameMembers(endings, [
          "this node continues with 1 other member",
          "this node continues with 1 other member",
          "this node continues alone"
        ])
      })
    ))

  it("names the member that has accepted a node, and the cause that keeps another node out", () => {
    const gossip = (_: unknown, index: number) => ({ cluster: index === 2 ? "other" : "shop" })
    Simulation.runSync({ nodes: 3, gossip }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("10 seconds")
        const accepted = yield* sim.on("n1", Lifecycle.Lifecycle)
        assert.deepStrictEqual([accepted.isJoining(), accepted.introducer()], [false, "n0"])

        const refused = yield* sim.on("n2", Lifecycle.Lifecycle)
        const problems: Array<string | undefined> = []
        yield* Effect.scoped(refused.onRefusal((problem) => problems.push(problem)))
        yield* sim.advance("10 seconds")
        assert.isTrue(refused.isJoining())
        // a late listener gets the current cause, and nothing after its scope has closed
        assert.lengthOf(problems, 1)
        assert.include(problems[0], "refuses this node")
      }))
  })
})
