import { assert, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import { TestClock } from "effect/testing"
import { awaitRepairs } from "../../../src/internal/data/backupSources.ts"
import type { Cluster, Copy, LocalNode } from "../../../src/internal/data/localNodes.ts"
import { documentOf, overviewOf } from "../../documents.ts"

type Lags = Readonly<Record<string, number>>

/** The local node `a` has these lags, and each of its maps differs from that of `b`. */
const clusterWith = (lags: Lags): Cluster => {
  const nodeOf = (node: string): LocalNode => {
    const copies = new Map<string, Copy>(
      Object.entries(lags).map(([name, lag]) => [name, { name, kind: "Map", isSynced: true, digest: node, lag }])
    )
    const target = { _tag: "Local" } as LocalNode["target"]
    return { name: node, copies, isComplete: true, document: documentOf(node), target, release: "Current", timeout: 0 }
  }
  const [a, b] = [nodeOf("a"), nodeOf("b")]
  return { localNodes: [a], members: [a, b], overview: overviewOf([a.document, b.document]) }
}

/** Each search finds the next lags, and then the last ones again. */
const run = Effect.fnUntraced(function*(...steps: ReadonlyArray<Lags>) {
  let searches = 0
  const find = Effect.sync(() => clusterWith(steps[searches++] ?? steps.at(-1)!))
  const fiber = yield* Effect.forkChild(awaitRepairs(find, 1000))
  yield* TestClock.adjust("2 seconds")
  return { ahead: (yield* Fiber.join(fiber)).ahead, searches }
})

it.effect("a backup does not wait for copies that differ only by current writes", () =>
  Effect.map(run({ Bans: 0 }), (result) => assert.deepStrictEqual(result, { ahead: [], searches: 1 })))

it.effect("a backup waits until each map has caught up once", () =>
  Effect.map(
    run({ Bans: 100, Routes: 0 }, { Bans: 300, Routes: 5 }, { Bans: 0, Routes: 5 }),
    (result) => assert.deepStrictEqual(result, { ahead: [], searches: 3 })
  ))

it.effect("a backup names the members with which its node has not caught up in time", () =>
  Effect.map(run({ Bans: 100 }), ({ ahead }) => assert.deepStrictEqual(ahead, ["b"])))
