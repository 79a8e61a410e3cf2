/** The messages that sealed transports send to each other. Only authentic envelopes reach the decoder. */
import * as Bytes from "effect/Bytes"
import * as Redacted from "effect/Redacted"
import { type ClusterKeys, type Key, keySize, makeKey } from "./clusterKeys.ts"
import { cookieSize } from "./sessions.ts"

export type Control =
  /**
   * A proof answers a challenge with the same cookie. Both messages have the same size, so they cannot be used for an
   * amplification attack.
   */
  | { readonly _tag: "Challenge" | "Proof"; readonly cookie: Uint8Array }
  /** The primary key of the sender: see {@link ClusterKeys.accept}. */
  | { readonly _tag: "NewKey"; readonly key: Key; readonly retention: number }

const tags = ["Challenge", "Proof", "NewKey"] as const

export const encodeControl = (control: Control): Uint8Array => {
  const tag = Uint8Array.of(tags.indexOf(control._tag))
  if (control._tag !== "NewKey") return Bytes.concat([tag, control.cookie])
  const retention = new DataView(new ArrayBuffer(4))
  retention.setUint32(0, Math.ceil(control.retention))
  return Bytes.concat([tag, new Uint8Array(retention.buffer), Redacted.value(control.key.secret)])
}

export const decodeControl = (bytes: Uint8Array): Control | undefined => {
  const _tag = tags[bytes[0] ?? -1]
  const body = bytes.slice(1)
  if (_tag === undefined || body.length !== (_tag === "NewKey" ? 4 + keySize : cookieSize)) return undefined
  return _tag === "NewKey"
    ? { _tag, retention: new DataView(body.buffer).getUint32(0), key: makeKey(body.slice(4)) }
    : { _tag, cookie: body }
}

/**
 * Returns the `NewKey` message for a peer that seals with `key`, if the peer might lack the primary key and is allowed
 * to receive it.
 */
export const newKeyFor = (keys: ClusterKeys, { id }: Key): Control | undefined => {
  if (id === keys.primary.id || !keys.sharesKeys) return undefined
  const retention = keys.retentionOf(id)
  return keys.has(id) || retention > 0 ? { _tag: "NewKey", key: keys.primary, retention } : undefined
}
