/**
 * Wraps a connection after its handshake, so that writes are encrypted and reads are decrypted.
 *
 * The connection stays open while the peer holds at least one of the cluster keys of this node. When this node gets a
 * new key, it sends proofs that it holds its keys (see `records.ts`).
 */
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import * as Socket from "effect/socket/Socket"
import type { Address } from "../../../Address.ts"
import { closeCodes } from "../../../internal/connections/connectionEnd.ts"
import { toUtf8 } from "../../../internal/encoding/bytes.ts"
import type { Connection } from "../../Transport.ts"
import type { Key } from "./clusterKeys.ts"
import type { Established } from "./noise.ts"
import { type OpenConnection, reset, toSocket } from "./openConnection.ts"
import { Records } from "./records.ts"
import { refuse, type Sealing } from "./sealing.ts"

/** An empty chunk, which tells the reader that bytes have arrived, but that there is no decrypted data yet. */
const progressSignal = [new Uint8Array(0)] as const

export const make = Effect.fnUntraced(function*(
  sealing: Sealing,
  peer: Address,
  inner: OpenConnection,
  key: Key,
  noise: Established
) {
  const { keys } = sealing
  const scope = yield* Effect.scope
  const records = new Records(noise, key)
  let failure: Socket.SocketError | undefined

  const abort = (reason: "BadSeal" | "RemovedKey") => {
    if (failure === undefined) refuse(sealing, reason, peer)
    failure ??= new Socket.SocketError({
      reason: new Socket.SocketCloseError({ code: closeCodes.abnormal, closeReason: reason })
    })
    return Effect.andThen(reset(inner), Effect.fail(failure))
  }

  const open = (chunks: ReadonlyArray<Uint8Array>): Socket.Reader["pull"] => {
    if (failure !== undefined) return Effect.fail(failure)
    for (const chunk of chunks) inner.received.push(chunk)
    const data = records.open(inner.received)
    if (data === undefined) return abort("BadSeal")
    return Effect.succeed(Arr.isArrayNonEmpty(data) ? data : progressSignal)
  }

  // The handshake may already have received the first records. If so, the first read decrypts them without waiting.
  let hasEarlyBytes = inner.received.size > 0
  const pull = Effect.suspend(() => {
    if (!hasEarlyBytes) return Effect.flatMap(inner.pull, open)
    hasEarlyBytes = false
    return open([])
  })

  // Allow one write at a time, because the peer can decrypt records only in the order in which they were encrypted.
  const writing = Semaphore.makeUnsafe(1)
  const writeAll = (chunks: ReadonlyArray<Uint8Array | string>) =>
    writing.withPermit(Effect.suspend(() => {
      if (failure !== undefined) return Effect.fail(failure)
      const sealed = records.seal(keys.all, chunks.map((chunk) => typeof chunk === "string" ? toUtf8(chunk) : chunk))
      return Arr.isArrayNonEmpty(sealed) ? inner.writer.writeAll(sealed) : Effect.void
    }))
  const write: Socket.Writer["write"] = (chunk) =>
    Socket.isCloseEvent(chunk) ? inner.writer.write(chunk) : writeAll([chunk])

  // A write without data sends only the proofs of new keys. It runs in a separate fiber, so that a peer that does not
  // read cannot delay a change of the keys.
  const sendProofs = Effect.asVoid(Effect.forkIn(Effect.ignore(writeAll([])), scope, { startImmediately: true }))
  yield* keys.watch(
    Effect.suspend(() =>
      keys.all.some((key) => records.peerHolds(key)) ? sendProofs : Effect.ignore(abort("RemovedKey"))
    )
  )
  // `keys.watch` runs the check above once immediately. That check sets `failure` if the key of this connection was
  // removed during the handshake.
  if (failure !== undefined) return yield* failure

  const connection: Connection = {
    ...toSocket(pull, { write, writeAll }),
    isEncrypted: true,
    certifies: inner.certifies
  }
  return connection
})
