import type { Address } from "@effect-gossip/core/Address"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Path from "node:path"
import { startWorker } from "../../../tests/support/processes.ts"
import { connect } from "./utils.ts"

it.live("a sealed node allocates less than 32 MiB for a stranger that sends 4 MiB on each of 64 connections", () =>
  Effect.gen(function*() {
    const ask = yield* startWorker<object, { readonly address: Address; readonly peakMiB: number }>(
      Path.join(import.meta.dirname, "sealedProcess.ts")
    )
    const before = yield* ask({})
    const bytes = Buffer.alloc(4 * 1024 * 1024)
    bytes.writeUInt32BE(bytes.length)
    const strangers = yield* Effect.replicateEffect(connect(before.address), 64)
    for (const { socket } of strangers) socket.write(bytes)
    for (const { ended } of strangers) yield* ended
    // a socket could still read after the node has closed its connection
    yield* Effect.sleep("1 second")
    assert.isBelow((yield* ask({})).peakMiB - before.peakMiB, 32)
  }))
