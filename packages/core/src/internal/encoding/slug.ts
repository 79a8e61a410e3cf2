/**
 * Derives the names of files, tables and other resources from names that users choose.
 *
 * The results are stored format. If one of them changes, a node no longer finds its maps, leases and entities, and starts
 * empty without an error. See "Names of folders and tables" in `docs/maintaining.md`.
 */
import { sha256 } from "@noble/hashes/sha2.js"
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js"

const maxLength = 32

/**
 * Turns a name into at most 45 lower-case letters, digits and inner hyphens. A name such as `my-shop` stays as it is. A
 * name that must change gets a hash at its end, so that `My Shop` and `my_shop` give different results.
 */
export const slug = (name: string): string => {
  const words = name.toLowerCase().slice(0, maxLength).match(/[a-z0-9]+/g) ?? []
  if (words.join("-") === name) return name
  return [...words, bytesToHex(sha256(utf8ToBytes(name))).slice(0, 12)].join("-")
}
