import { createHash } from "node:crypto"

const maxLength = 32

/** Turns a name into lower-case letters, digits and inner hyphens. A hash keeps changed names distinct. */
export const slug = (name: string): string => {
  const words = name.toLowerCase().slice(0, maxLength).match(/[a-z0-9]+/g) ?? []
  if (words.join("-") === name) return name
  return [...words, createHash("sha256").update(name).digest("hex").slice(0, 12)].join("-")
}
