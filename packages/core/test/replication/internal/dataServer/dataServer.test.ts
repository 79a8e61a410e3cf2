import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Logger } from "effect"
import { type DataServer, register } from "../../../../src/replication/internal/dataServer/dataServer.ts"
import type { OpenCollection } from "../../../../src/replication/internal/openCollection.ts"

it.effect("logs a writing request that is interrupted while it waits for the store", () =>
  Effect.gen(function*() {
    const all = new Map<string, DataServer>()
    const collection = { handle: { name: "Users" }, gate: { isSynced: () => true } } as OpenCollection
    yield* register(all, collection, () => Effect.never)
    const lines: Array<string> = []
    const logger = Logger.make(({ message }) => lines.push(String(message)))
    const request = { _tag: "Delete", name: "Users", key: "eve", overwriteUnreadable: false } as const
    const writing = yield* all.get("Users")!(request, () => Effect.void).pipe(
      Effect.provide(Logger.layer([logger])),
      Effect.forkChild({ startImmediately: true })
    )
    yield* Fiber.interrupt(writing)
    assert.deepStrictEqual(lines, ["the command effect-gossip may have written to Users: its request was interrupted"])
  }))
