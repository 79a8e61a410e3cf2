/** The code that both ends of an RPC connection share. */
import type * as Rpc from "effect/rpc/Rpc"
import type { FromClientEncoded, FromServerEncoded } from "effect/rpc/RpcMessage"
import * as RpcSchema from "effect/rpc/RpcSchema"
import type { Parser } from "effect/rpc/RpcSerialization"
import { toUtf8 } from "../../internal/encoding/bytes.ts"

/** The largest request or response, in bytes. Effect's serializations do not accept larger messages. */
export const maxSize = 16 * 1024 * 1024

export const tooLarge = (size: number): string => `the message has ${size} bytes, and the limit is ${maxSize}`

export const isStreamRpc = (rpc: Rpc.Any | undefined): boolean =>
  rpc !== undefined && RpcSchema.isStreamSchema((rpc as Rpc.AnyWithProps).successSchema)

export const encode = (parser: Parser, message: FromClientEncoded | FromServerEncoded): Uint8Array => {
  const encoded = parser.encode(message) ?? ""
  return typeof encoded === "string" ? toUtf8(encoded) : encoded
}

/**
 * Returns the "purpose" that a connection to this RPC endpoint names in its handshake. The receiving node uses the
 * purpose to pass the connection to the right RPC server.
 */
export const purposeOf = (endpoint: string): string => `rpc:${endpoint}`
