/**
 * Decodes MessagePack, and keeps the byte order mark (U+FEFF) at the start of each text.
 *
 * `@msgpack/msgpack` reads a long text with `TextDecoder`, which drops that mark. Its option `rawStrings` keeps the bytes of a
 * text, but does not tell them from binary data. So the rare input with a mark is decoded in both ways, and the results are
 * compared.
 */
import { Decoder, type DecoderOptions, type ExtensionCodecType } from "@msgpack/msgpack"
import { Buffer } from "node:buffer"

const mark = "\uFEFF"
const markBytes = Buffer.from(mark)

/** The library reads a text of up to this many bytes itself, and then keeps the mark, and also half an emoji. */
const maxShortText = 200

const asBuffer = ({ buffer, byteLength, byteOffset }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, byteLength)

const keyDecoder: NonNullable<DecoderOptions["keyDecoder"]> = {
  canBeCached: (size) => size > maxShortText,
  decode: (bytes, offset, size) => asBuffer(bytes).toString("utf8", offset, offset + size)
}

/** Skips the extensions, each of which decodes its own content. */
const rawDecoder = new Decoder({
  keyDecoder,
  rawStrings: true,
  extensionCodec: { tryToEncode: () => null, decode: () => null }
})

/** `raw` has the shape of `value`, with bytes in the place of each text. */
const restoreMarks = (value: unknown, raw: unknown): unknown => {
  if (raw instanceof Uint8Array) {
    const hasLostMark = typeof value === "string" && raw.length > maxShortText &&
      markBytes.equals(raw.subarray(0, markBytes.length))
    return hasLostMark ? mark + value : value
  }
  if (typeof raw !== "object" || raw === null) return value
  const fields = value as Record<string, unknown>
  for (const [name, rawField] of Object.entries(raw)) fields[name] = restoreMarks(fields[name], rawField)
  return fields
}

export const makeDecode = (extensionCodec: ExtensionCodecType<undefined>): (bytes: Uint8Array) => unknown => {
  const decoder = new Decoder({ extensionCodec })
  const decoderOfMarkedKeys = new Decoder({ extensionCodec, keyDecoder })
  return (bytes) => {
    if (!Buffer.prototype.includes.call(bytes, markBytes)) return decoder.decode(bytes)
    return restoreMarks(decoderOfMarkedKeys.decode(bytes), rawDecoder.decode(bytes))
  }
}
