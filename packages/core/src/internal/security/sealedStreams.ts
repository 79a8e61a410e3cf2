/**
 * Seals requests and responses.
 *
 * ```text
 *  request    0xE7 | version | key id (8 digits) | envelope with a cookie | envelope with the request
 *             `-------------------- preamble ---------------------------´
 *  response   0xE7 | 0 | envelope with the response or with a control message
 *  refusal    0xE7 | reason
 * ```
 *
 * The preamble authenticates a stream before a large request has arrived. The preamble is also the additional data of
 * the request and of the response, which binds the response to this request. If the server responds with a control
 * message, the client repeats its request. The server has not executed the request in that case.
 */
import * as Bytes from "effect/Bytes"
import * as Effect from "effect/Effect"
import type { Address } from "../../Address.ts"
import { type Handler, NotAuthenticated, TooLarge, type Transport, TransportError } from "../../Transport.ts"
import { fromText, toText } from "../base/bytes.ts"
import { type Control, decodeControl, encodeControl, newKeyFor } from "./control.ts"
import { refuse, type Sealing } from "./sealing.ts"
import { cookieSize, overhead as envelopeOverhead, type Session } from "./sessions.ts"

const marker = 0xe7
const version = 1
const headerSize = 10
const preambleSize = headerSize + envelopeOverhead + cookieSize
const requestOverhead = preambleSize + envelopeOverhead
const responseOverhead = 2 + envelopeOverhead

/**
 * The second byte of a response. Refusals are not authenticated, so a client never lowers its protection because of
 * one.
 */
const status = { Sealed: 0, PlainPeer: 1, UnknownKey: 2, ForeignVersion: 3 }

/** Enough attempts for a challenge, a new key, a challenge with the new key, and the request itself. */
const maxAttempts = 4

const fail = (reason: TransportError["reason"]) => Effect.fail(new TransportError({ reason }))

export const make = (sealing: Sealing): Pick<Transport["Service"], "maxExchangeSize" | "exchange" | "serve"> => {
  const { inner, keys, migration, sessions } = sealing
  const limit = inner.maxExchangeSize - requestOverhead

  // ---------------------------------------------------------------------------
  // client
  // ---------------------------------------------------------------------------

  const exchangeSealed = Effect.fnUntraced(function*(to: Address, request: Uint8Array) {
    const failed = (problem: string) => fail(new NotAuthenticated({ address: to, problem }))
    let cookie: Uint8Array = new Uint8Array(cookieSize)
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const key = keys.primary
      const header = Bytes.concat([Uint8Array.of(marker, version), fromText(key.id)])
      const preamble = Bytes.concat([header, sessions.seal(key, "preamble", cookie, header)])
      const response = yield* inner.exchange(
        to,
        Bytes.concat([preamble, sessions.seal(key, "request", request, preamble)])
      )
      if (response[1] === status.UnknownKey) {
        return yield* failed(`the peer does not have the key ${key.id}. Give all nodes the same keys`)
      }
      if (response[1] === status.ForeignVersion) {
        return yield* failed(`the peer cannot read version ${version} of sealed messages. Upgrade the older node`)
      }
      const opened = sessions.open(
        "response",
        response.subarray(2),
        Bytes.concat([preamble, response.subarray(0, 2)]),
        key
      )
      if (opened === undefined) {
        refuse(sealing, "BadSeal", to)
        return yield* failed("the response is forged, or belongs to another request")
      }
      if (!opened.isControl) return opened.plaintext
      const control = decodeControl(opened.plaintext)
      if (control?._tag === "Challenge") cookie = control.cookie
      if (control?._tag === "NewKey") keys.accept(control.key, key, control.retention)
    }
    return yield* failed(`the peer does not accept the key ${keys.primary.id}. Give all nodes the same keys`)
  })

  const exchange = Effect.fnUntraced(function*(to: Address, request: Uint8Array) {
    if (request.length > limit) return yield* fail(new TooLarge({ what: "request", size: request.length, limit }))
    if (migration.sendsPlain(to)) {
      const response = yield* inner.exchange(to, request)
      if (response[0] !== marker) return response
    }
    const tooLarge = (size: number) => fail(new TooLarge({ what: "answer", size, limit }))
    const response = yield* Effect.catch(
      exchangeSealed(to, request),
      ({ reason }) => reason._tag === "TooLarge" ? tooLarge(reason.size - responseOverhead) : fail(reason)
    )
    return response.length > limit ? yield* tooLarge(response.length) : response
  })

  // ---------------------------------------------------------------------------
  // server
  // ---------------------------------------------------------------------------

  /** The id of the key that was sent to each session over a stream. */
  const givenKeys = new WeakMap<Session, string>()

  const keyIdOf = (request: Uint8Array) => toText(request.subarray(2, headerSize)).replace(/[^0-9a-f]/g, "?")

  const keyOf = (request: Uint8Array) => keys.readable.find(({ id }) => id === keyIdOf(request))

  /** Opens the preamble of a request, and checks whether it answers a challenge. */
  const openPreamble = (request: Uint8Array) => {
    const key = keyOf(request)
    if (key === undefined) return undefined
    const envelope = request.subarray(headerSize, preambleSize)
    const opened = sessions.open("preamble", envelope, request.subarray(0, headerSize), key)
    if (opened !== undefined) sessions.prove(opened, opened.plaintext)
    return opened
  }

  const isAuthentic = (preamble: Uint8Array): boolean => {
    if (preamble[0] !== marker) return migration.mode !== "require"
    const opened = openPreamble(preamble)
    return opened !== undefined && sessions.admit("preamble", opened) === "Fresh"
  }

  const refusal = (reason: Exclude<keyof typeof status, "Sealed">, from: Address, detail?: string) => {
    refuse(sealing, reason, from, detail)
    return Uint8Array.of(marker, status[reason])
  }

  const close = (reason: "BadSeal" | "Replay", from: Address) => {
    refuse(sealing, reason, from)
    return Effect.interrupt
  }

  const respond = Effect.fnUntraced(function*(handler: Handler, from: Address, request: Uint8Array) {
    if (request[0] !== marker) {
      return migration.acceptsPlain(from, "request") ? yield* handler(from, request) : refusal("PlainPeer", from)
    }
    if (request.length < requestOverhead) return yield* close("BadSeal", from)
    if (request[1] !== version) return refusal("ForeignVersion", from, `version ${request[1]}`)
    const key = keyOf(request)
    if (key === undefined) return refusal("UnknownKey", from, `key ${keyIdOf(request)}`)
    const preamble = request.subarray(0, preambleSize)
    const opened = openPreamble(preamble) && sessions.open("request", request.subarray(preambleSize), preamble, key)
    if (opened === undefined) return yield* close("BadSeal", from)

    const header = Uint8Array.of(marker, status.Sealed)
    const seal = (bytes: Uint8Array, isControl = false) =>
      Bytes.concat([header, sessions.seal(key, "response", bytes, Bytes.concat([preamble, header]), isControl)])
    const sealControl = (control: Control) => seal(encodeControl(control), true)

    const { session } = opened
    const freshness = sessions.admit("request", opened)
    if (freshness === "Replay") return yield* close(freshness, from)
    if (freshness === "StaleClock") refuse(sealing, freshness, from)
    if (freshness !== "Fresh") return sealControl({ _tag: "Challenge", cookie: sessions.challenge(session) })

    const newKey = newKeyFor(keys, key)
    if (!keys.has(key.id)) {
      refuse(sealing, "RemovedKey", from, `key ${key.id}`)
      return newKey === undefined ? yield* Effect.interrupt : sealControl(newKey)
    }
    if (newKey !== undefined && givenKeys.get(session) !== keys.primary.id) {
      givenKeys.set(session, keys.primary.id)
      return sealControl(newKey)
    }
    migration.received(from, "request")
    return seal(yield* handler(from, opened.plaintext))
  })

  return {
    maxExchangeSize: limit,
    exchange,
    serve: (handler) => inner.serve((from, request) => respond(handler, from, request), { preambleSize, isAuthentic })
  }
}
