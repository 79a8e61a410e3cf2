import type { Address } from "@effect-gossip/core/Address"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { fork } from "node:child_process"
import * as Path from "node:path"
import { connect } from "./utils.ts"

it.live("a sealed node allocates less than 32 MiB for a stranger that sends 4 MiB on each of 64 connections", () =>
  Effect.gen(function*() {
    const child = yield* Effect.acquireRelease(
      Effect.sync(() => fork(Path.join(import.meta.dirname, "sealedProcess.ts"), { execArgv: [], silent: true })),
      (child) => Effect.sync(() => child.kill())
    )
    const status = Effect.callback<{ readonly address: Address; readonly peakMiB: number }>((resume) => {
      child.once("message", (message) => resume(Effect.succeed(message as never))).send("status")
    })
    const before = yield* status
    const bytes = Buffer.alloc(4 * 1024 * 1024)
    bytes.writeUInt32BE(bytes.length)
    const strangers = yield* Effect.replicateEffect(connect(before.address), 64)
    for (const { socket } of strangers) socket.write(bytes)
    for (const { ended } of strangers) yield* ended
    // a socket could still read after the node has closed its connection
    yield* Effect.sleep("1 second")
    assert.isBelow((yield* status).peakMiB - before.peakMiB, 32)
  }))
