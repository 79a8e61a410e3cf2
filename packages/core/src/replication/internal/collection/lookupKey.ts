/** Finds the entry of a key that an application has passed, and that no limit has checked yet. */
import { toBinaryString } from "../../../internal/encoding/bytes.ts"

/** The highest `maxKeySize`, in bytes. No node has an entry with a larger key. */
export const largestKeySize = 64 * 1024

/**
 * Returns the binary string under which a collection indexes a key. A key above {@link largestKeySize} is cut one byte after
 * that size. It still matches no entry, and a huge key is refused without a conversion of all of it.
 */
export const toLookupKey = (key: Uint8Array): string =>
  toBinaryString(key.length > largestKeySize ? key.subarray(0, largestKeySize + 1) : key)
