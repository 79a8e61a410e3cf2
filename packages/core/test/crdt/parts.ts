import { StateWriter } from "../../src/crdt/internal/codec.ts"

export type Part = number | string | { readonly text: ReadonlyArray<number> }

/** Encodes the parts of a state: numbers, names and strings. */
export const written = (...parts: ReadonlyArray<Part>): Uint8Array => {
  const writer = new StateWriter()
  for (const part of parts) {
    if (typeof part === "number") writer.varint(part)
    else if (typeof part === "string") writer.raw(new StateWriter().name(part).done())
    else writer.string(String.fromCharCode(...part.text))
  }
  return writer.done()
}
