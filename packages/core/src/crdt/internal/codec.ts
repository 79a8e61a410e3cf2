/** The writer and the reader of CRDT states. Each state has exactly one encoding, and the reader rejects all others. */
import {
  fromUtf8,
  Malformed,
  Reader,
  toBinaryString,
  toUtf8,
  varintSize,
  Writer
} from "../../internal/encoding/bytes.ts"

/** Maximum size of an encoded state in bytes. */
export const maxStateSize = 1024 * 1024

/** A placeholder for a value that the application's schema rejects. The state still contains the encoded value. */
export class Unreadable {
  readonly problem: string
  constructor(problem: string) {
    this.problem = problem
  }
}

/**
 * Marks a name that shares a prefix with the previous name. Only the rest of the name follows. No name can contain this
 * byte, so the mark is unambiguous.
 */
const prefixMark = 1

/** A prefix shared with the previous name is omitted only if it has at least this many bytes. */
const minPrefix = 8

/** Length of the common prefix of two byte arrays. */
const prefixLength = (a: Uint8Array, b: Uint8Array): number => {
  let length = 0
  while (length < a.length && a[length] === b[length]) length++
  return length
}

/** The methods that write a dot store. */
export type StoreWriter = Omit<ByteCounter, "size">

/** Counts the bytes that a {@link StateWriter} would write. */
export class ByteCounter {
  size = 0

  varint(value: number): void {
    this.size += varintSize(value)
  }

  string(text: string): void {
    this.size += varintSize(text.length) + text.length
  }
}

const noName = new Uint8Array(0)

export class StateWriter extends Writer {
  #lastName: Uint8Array = noName

  /** Writes a length-prefixed string. The string must come from `toBinaryString`, which turns each byte into one character. */
  string(text: string): this {
    return this.varint(text.length).binaryString(text)
  }

  /**
   * Writes the next name of a sorted list. Node names often share a prefix, as the names of Kubernetes pods do. If a name
   * has a long common prefix with the name of the previous call, the encoding contains only a mark, the length of this
   * prefix, and the rest of the name.
   */
  name(name: string): this {
    const bytes = toUtf8(name)
    const length = prefixLength(bytes, this.#lastName)
    this.#lastName = bytes
    return this.bytes(
      length < minPrefix
        ? bytes
        : new Writer(bytes.length).byte(prefixMark).varint(length).raw(bytes.subarray(length)).done()
    )
  }
}

export class StateReader extends Reader {
  readonly #keepsUnreadable: boolean
  #lastName: Uint8Array = noName

  /**
   * @param keepsUnreadable whether to read a state although the schema rejects some of its values. The reader returns
   *   `Unreadable` for these values. If false, the whole state counts as malformed.
   */
  constructor(bytes: Uint8Array, keepsUnreadable = false) {
    super(bytes)
    this.#keepsUnreadable = keepsUnreadable
  }

  /** Reads a value with the application's schema. */
  value<A>(read: () => A): A | Unreadable {
    if (!this.#keepsUnreadable) return read()
    try {
      return read()
    } catch (error) {
      if (error instanceof Malformed) return new Unreadable(error.problem)
      throw error
    }
  }

  /** Reads a string that {@link StateWriter.string} wrote. */
  string(): string {
    return toBinaryString(this.bytes())
  }

  /** Reads the next name that {@link StateWriter.name} wrote. */
  name(): string {
    const last = this.#lastName
    let bytes = this.bytes()
    if (bytes[0] === prefixMark) {
      const reader = new Reader(bytes.subarray(1))
      const length = reader.varint()
      if (length < minPrefix || length > last.length) throw new Malformed("a prefix of the name before")
      bytes = new Writer().raw(last.subarray(0, length)).raw(reader.rest()).done()
      if (prefixLength(bytes, last) !== length) throw new Malformed("the complete common prefix")
    } else if (prefixLength(bytes, last) >= minPrefix) throw new Malformed("a mark for the common prefix")
    const text = fromUtf8(bytes)
    if (text === undefined) throw new Malformed("UTF-8")
    this.#lastName = bytes
    return text
  }

  end(): void {
    if (!this.isAtEnd) throw new Malformed("no bytes after the state")
  }
}
