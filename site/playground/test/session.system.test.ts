import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { expected } from "../src/run/methods.ts"
import { defaults, parse, ticksPerRound } from "../src/run/scenario.ts"
import * as Session from "../src/run/session.ts"

const start = (fragment: string) => Session.make(parse(fragment))

const informed = ({ frame }: Session.Session) => frame().nodes.filter((state) => state === "Informed").length

describe("a session", () => {
  const methods = ["mail", "rumor", "anti-entropy"].flatMap((method) =>
    (method === "mail" ? ["push"] : ["push", "pull", "pushPull"]).map((mode) => `method=${method}&mode=${mode}`)
  )
  for (const method of methods) {
    it.live(`with ${method}, messages spread as the theory expects`, () =>
      Effect.gen(function*() {
        const [nodes, rounds, messages] = [20, 12, 8]
        const scenario = parse(`${method}&nodes=${nodes}&k=3`)
        const session = yield* Session.make(scenario)
        let sum = 0
        for (let message = 0; message < messages; message++) {
          yield* session.act({ kind: "publish", node: message })
          yield* session.advance((rounds + 1) * ticksPerRound)
          const { curve } = session.frame().spread!
          for (let round = 0; round <= rounds; round++) sum += curve[round] ?? curve.at(-1)!
        }
        // the area under a curve changes by `nodes` if the curve is one round late
        const area = expected(scenario.settings, nodes, rounds).reduce((a, b) => a + b)
        assert.closeTo(sum / messages, area, nodes)
      }))
  }

  it.live("gives the same run for the same steps, however it is played", () =>
    Effect.gen(function*() {
      const settings = { ...defaults, nodes: 8, loss: 10 }
      const played = yield* Session.make({ settings, steps: [] })
      for (const [kind, node] of [["kill", 0], ["cut", 4], ["publish", 1], ["start", 0], ["heal", 0]] as const) {
        yield* played.act({ kind, node })
        for (let tick = 0; tick < 33; tick++) {
          yield* played.advance(1)
          yield* played.overview
        }
      }
      const replay = Effect.fnUntraced(function*(seed: string) {
        const session = yield* Session.make({ settings: { ...settings, seed }, steps: played.frame().steps })
        yield* session.advance(played.frame().tick)
        return session
      })
      const again = yield* replay(settings.seed)
      assert.deepStrictEqual(again.frame(), played.frame())
      assert.strictEqual(again.traceHash(), played.traceHash())
      assert.notStrictEqual((yield* replay("another")).traceHash(), played.traceHash())
    }))

  it.live("anti-entropy stops at a cut, and crosses it after the healing", () =>
    Effect.gen(function*() {
      const session = yield* start("method=anti-entropy&nodes=10&steps=0.cut.5_0.publish.0")
      yield* session.advance(40 * ticksPerRound)
      assert.strictEqual(informed(session), 5)
      yield* session.act({ kind: "heal", node: 0 })
      yield* session.advance(60 * ticksPerRound)
      assert.strictEqual(session.frame().spread?.state, "Complete")
    }))

  it.live("the residue of a rumor stays until the visitor starts anti-entropy", () =>
    Effect.gen(function*() {
      const session = yield* start("k=1&nodes=20&steps=0.publish.0")
      yield* session.advance(30 * ticksPerRound)
      const before = session.frame().spread!
      assert.strictEqual(before.state, "Stopped")

      yield* session.act({ kind: "repair", node: 0 })
      yield* session.advance(15 * ticksPerRound)
      const { curve, repairedFrom, state } = session.frame().spread!
      assert.deepStrictEqual([state, curve.at(-1)], ["Complete", 20])
      assert.deepStrictEqual(curve.slice(0, repairedFrom! + 1), before.curve)
      assert.isAbove(curve[repairedFrom! + 1]!, before.curve.at(-1)!)

      yield* session.act({ kind: "publish", node: 0 })
      yield* session.advance(20 * ticksPerRound)
      assert.strictEqual(session.frame().spread!.state, "Stopped")
    }))

  it.live("the default strategy repairs lost copies by itself", () =>
    Effect.gen(function*() {
      const session = yield* start("method=default&nodes=20&loss=20&steps=0.publish.0")
      yield* session.advance(5 * ticksPerRound)
      const { announcements, curve, state } = session.frame().spread!
      assert.strictEqual(state, "Complete")
      assert.isAbove(curve[1]!, 10)
      assert.isBelow(curve[1]!, 20)
      assert.isAbove(announcements, 0)
    }))

  const detectors = [
    ["swim", 500, ["Request", "Suspicion", "Unanswered", "Verdict"]],
    ["phi", 10_000, ["Suspicion", "Unanswered", "Verdict"]],
    ["bus", ClusterBus.defaults.nodeTimeout, ["Suspicion", "Unanswered", "Verdict"]]
  ] as const
  for (const [detector, silence, arrows] of detectors) {
    it.live(`${detector} suspects a crashed node, and then all nodes list it as dead`, () =>
      Effect.gen(function*() {
        const session = yield* start(`view=crash&detector=${detector}&nodes=10&steps=0.kill.3`)
        const kinds = new Set<string>()
        let phi = 0
        for (let round = 0; round < 55; round++) {
          yield* session.advance(ticksPerRound)
          const { crash, flights } = session.frame()
          for (const { kind } of flights) kinds.add(kind)
          phi = Math.max(phi, ...[...crash!.observations.values()].map(({ phi }) => phi ?? 0))
        }
        const { curve, milestones: { asked, declared, known, suspected } } = session.frame().crash!
        const times = [asked, suspected, declared, known].map((milestone) => milestone!.after)
        assert.deepStrictEqual(times, times.toSorted((a, b) => a - b))
        assert.isAtLeast(suspected!.after, silence)
        assert.deepStrictEqual(curve.at(-1), { noticed: 9, dead: 9 })
        assert.sameMembers([...kinds], [...arrows])
        assert.strictEqual(phi >= 8, detector === "phi")
      }))
  }

  it.live("bus stays at PFAIL without a majority", () =>
    Effect.gen(function*() {
      const session = yield* start("view=crash&detector=bus&nodes=6&steps=0.cut.3_0.kill.3")
      yield* session.advance(60 * ticksPerRound)
      assert.deepStrictEqual(session.frame().crash!.curve.at(-1), { noticed: 5, dead: 0 })
    }))

  it.live("a restarted node joins again, even if it is the first node", () =>
    Effect.gen(function*() {
      const session = yield* start("nodes=5&steps=0.kill.0_400.start.0")
      yield* session.advance(30 * ticksPerRound)
      const { overview } = yield* session.overview
      const alive = overview.reports.map(({ document }) => document.members.filter(({ status }) => status === "Alive"))
      assert.deepStrictEqual(alive.map(({ length }) => length), [5, 5, 5, 5, 5])
    }))

  it.live("ignores steps that are not possible", () =>
    Effect.gen(function*() {
      const session = yield* start("nodes=2&steps=0.start.0_0.heal.0_0.cut.0_1.kill.1_1.kill.1_2.publish.1_3.kill.0")
      yield* session.advance(5)
      const { cut, nodes, spread } = session.frame()
      assert.deepStrictEqual([nodes, cut, spread], [["Killed", "Killed"], undefined, undefined])
    }))
})
