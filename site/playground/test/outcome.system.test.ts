import { assert, it } from "@effect/vitest"
import { Array, Effect, Random } from "effect"
import { varySeed } from "../../../packages/testkit/src/internal/seedPrefix.ts"
import { countOf, describeOutcome, explainResidue } from "../src/run/outcome.ts"
import { type Action, defaults, parse, type Settings, ticksPerRound } from "../src/run/scenario.ts"
import * as Session from "../src/run/session.ts"

const playTo = Effect.fnUntraced(function*(tick: number, steps: string, settings = "nodes=14&method=rumor&mode=push") {
  const scenario = parse(`seed=1&${settings}&k=2&loss=0&steps=${steps}`)
  const session = yield* Session.make(scenario)
  yield* session.advance(tick)
  const frame = session.frame()
  return { frame, text: describeOutcome(frame, scenario.settings).text }
})

it.live("a message whose only holder was killed is lost", () =>
  Effect.gen(function*() {
    const { text } = yield* playTo(100, "0.publish.0_10.kill.0_60.start.0")
    assert.match(text, /^The message is lost/)
  }))

it.live("a rumor that has died out behind a cut has stopped, although the nodes still pull", () =>
  Effect.gen(function*() {
    const steps = "0.cut.7_0.publish.0_400.heal.0"
    const { frame, text } = yield* playTo(21 * ticksPerRound, steps, "nodes=14&method=rumor&mode=pull")
    assert.strictEqual(text, `The message has stopped, and has missed ${countOf(frame, "Missed")} nodes.`)
  }))

it.live.each(["mail", "rumor"])(
  "a message has not stopped while its publisher waits for a member: %s",
  (method) =>
    Effect.gen(function*() {
      const { text } = yield* playTo(340, "0.cut.1_300.publish.0", `nodes=3&method=${method}`)
      assert.strictEqual(text, "Message 1 spreads from n0. It cannot cross the cut until you heal the network.")
    })
)

it.live("a node that restarts just after the publication does not change the result", () =>
  Effect.gen(function*() {
    const { frame, text } = yield* playTo(60, "0.kill.1_0.publish.0_4.start.1", "nodes=6&method=default")
    assert.strictEqual(frame.nodes[1], "Restarted")
    assert.match(text, /^All nodes that kept running have the message after 0\.1 s\./)
  }))

it.live("a message that only a restarted node has is not called lost", () =>
  Effect.gen(function*() {
    const kills = [0, 2, 3, 4, 5].map((node) => `100.kill.${node}`).join("_")
    const { text } = yield* playTo(110, `0.kill.1_0.publish.0_4.start.1_${kills}`, "nodes=6&method=default")
    assert.match(text, /^Each node that ran at the publication was killed\./)
  }))

it.live("each kill after the end of the spread adds a point to the curve", () =>
  Effect.gen(function*() {
    const { frame, text } = yield* playTo(210, "0.publish.0_100.kill.1_200.kill.2", "nodes=6&method=mail")
    assert.deepStrictEqual(frame.spread?.curve, [1, 6, 5, 4])
    assert.strictEqual(text, "All running nodes have the message after 1 round.")
  }))

/** Checks one frame against the picture, and against the frame before it. */
const check = (frame: Session.Frame, before: Session.Frame, settings: Settings): void => {
  const { cut, nodes, spread } = frame
  const { text } = describeOutcome(frame, settings)
  const [informed, waiting, missed] = [countOf(frame, "Informed"), countOf(frame, "Waiting"), countOf(frame, "Missed")]
  const named = /missed (\d+) node|with (\d+) nodes? to go/.exec(text)
  if (named !== null) assert.deepStrictEqual([Number(named[1] ?? named[2]), waiting], [missed, 0], text)
  assert.strictEqual(/have the message|has repaired/.test(text), informed > 0 && waiting + missed === 0, text)
  assert.strictEqual(text.includes("restarted node"), nodes.includes("Restarted"), text)
  assert.notMatch(text, /\b0 (rounds|s|nodes)\b/)
  if (text.includes("is lost")) assert.deepStrictEqual([informed, missed > 0], [0, true])
  if (text.includes("ran at the publication")) assert.strictEqual(informed + waiting + missed, 0)
  if (text.includes("cannot cross")) {
    const sides = [nodes.slice(0, cut), nodes.slice(cut)]
    assert.isTrue(
      sides.some((side) => !side.includes("Informed") && (side.includes("Waiting") || side.includes("Missed")))
    )
  }
  if (spread?.state === "Stopped" && explainResidue(frame, settings, 1).includes("could not cross")) {
    assert.strictEqual(spread.cutOff, missed)
  }

  if (spread !== undefined) assert.strictEqual(spread.curve.at(-1), informed, "the chart differs from the marks")

  if (spread === undefined || before.spread?.number !== spread.number) return
  const hasNewHolder = nodes.some((state, node) => state === "Informed" && before.nodes[node] !== "Informed")
  const hadEnded = before.spread.state !== "Spreading" && before.spread.state !== "Repairing"
  if (hadEnded) assert.isFalse(hasNewHolder, "a message that had ended has reached a node")
  if (hasNewHolder) assert.isAtLeast(spread.lastArrival, spread.curve.length - 1)
  else assert.strictEqual(spread.lastArrival, before.spread.lastArrival)
  const past = before.spread.curve.slice(0, hadEnded ? undefined : -1).slice(0, spread.curve.length)
  assert.deepStrictEqual(spread.curve.slice(0, past.length), past)
}

const methods: ReadonlyArray<Pick<Settings, "method" | "mode">> = [
  { method: "rumor", mode: "push" },
  { method: "rumor", mode: "pull" },
  { method: "rumor", mode: "pushPull" },
  { method: "mail", mode: "push" },
  { method: "anti-entropy", mode: "pull" },
  { method: "default", mode: "push" }
]

const kinds: ReadonlyArray<Action["kind"]> = [
  "publish",
  "kill",
  "kill",
  "start",
  "start",
  "cut",
  "heal",
  "repair",
  "repair"
]

it.live.each(methods)(
  "under random steps, the sentence, the marks and the chart agree: $method, $mode",
  (method) =>
    Effect.gen(function*() {
      const settings = { ...defaults, ...method, nodes: 6, k: 1, loss: 10 }
      const session = yield* Session.make({ settings, steps: [{ tick: 0, kind: "publish", node: 0 }] })
      const states = new Set<string | undefined>()
      let before = session.frame()
      const look = (): void => {
        const frame = session.frame()
        check(frame, before, settings)
        states.add(frame.spread?.state)
        before = frame
      }
      for (const _ of Array.range(1, 50)) {
        for (const _ of Array.range(1, yield* Random.choice([1, 5, 20, 80]))) {
          yield* session.advance(1)
          look()
        }
        const killed = before.nodes.indexOf("Killed")
        const kind = yield* Random.choice(kinds)
        const node = kind === "start" && killed >= 0 ? killed : yield* Random.nextIntBetween(0, settings.nodes - 1)
        yield* session.act({ kind, node })
        look()
      }
      assert.isAbove(states.size, 1)
    }).pipe(Random.withSeed(varySeed(`${method.method} ${method.mode}`)))
)
