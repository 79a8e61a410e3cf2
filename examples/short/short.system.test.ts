import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Path from "node:path"
import { start } from "../../tests/support/processes.ts"

/** Runs an example to its end, and returns the paragraphs of its output. */
const run = Effect.fnUntraced(function*(name: string) {
  const example = yield* start(Path.join(import.meta.dirname, `${name}.ts`))
  assert.strictEqual(yield* example.ended, 0, yield* example.stderr)
  return (yield* example.stdout).trim().split("\n\n")
}, Effect.provide(NodeServices.layer))

const figuresOf = (paragraph: string) => {
  const [, last, reached, total, busiest] = /(\d+) ms .* (\d+)\n.* (\d+) in total, (\d+) by/.exec(paragraph)!
  return { last: Number(last), reached: Number(reached), total: Number(total), busiest: Number(busiest) }
}

it.live("all strategies reach all nodes: rumors share the work, and announcements repair before anti-entropy", () =>
  Effect.gen(function*() {
    const [mail, rumor, repair] = (yield* run("strategies")).slice(1, 4).map(figuresOf)
    assert.deepStrictEqual([mail!.reached, rumor!.reached, repair!.reached], [30, 30, 30])
    assert.isAbove(rumor!.total, 2 * mail!.total)
    assert.isBelow(rumor!.busiest, mail!.busiest / 2)
    assert.isAbove(mail!.last, 1000)
    assert.isBelow(repair!.last, 1000)
  }))

it.live("each mode of anti-entropy reaches all nodes, and push-pull is the fastest", () =>
  Effect.gen(function*() {
    const curves = (yield* run("modes")).slice(1, 4)
    for (const curve of curves) assert.match(curve, /●{32} +32$/)
    const [push, pull, pushPull] = curves.map((curve) => curve.match(/round/g)!.length)
    assert.isBelow(pushPull!, Math.min(push!, pull!))
  }))

it.live("PFAIL becomes FAIL only with a majority", () =>
  Effect.gen(function*() {
    const [, majority, minority] = yield* run("failure")
    assert.match(majority!, /0\.0 s( +·){4}\n[^]* PFAIL[^]*15\.0 s( +FAIL){4}$/)
    assert.match(minority!, /15\.0 s( +PFAIL){2}$/)
    assert.notMatch(minority!, /\bFAIL/)
  }))

it.live("the sides of a partition differ, and anti-entropy makes them equal", () =>
  Effect.gen(function*() {
    const [, split, healed, repaired] = yield* run("partition")
    assert.match(split!, /sees( +ab){2}( +cde){3}\n +soup( +onion){2}( +miso){3}\n/)
    assert.match(healed!, /sees( +abcde){5}\n +soup( +miso){5}\n +drink( +tea){5}\n +dessert( +cake){5}$/)
    assert.match(repaired!, /: [1-9]\d* entries/)
  }))

it.live("one program delivers its message in memory, on UDP and on TLS", () =>
  Effect.gen(function*() {
    const paragraphs = yield* run("transports")
    assert.deepStrictEqual(paragraphs.map((text) => text.split(":")[0]), ["Memory", "UDP", "TLS"])
    for (const text of paragraphs) {
      assert.sameMembers(Array.from(text.matchAll(/"hello"──▶ (\w)/g), ([, name]) => name), ["b", "c"])
    }
  }))
