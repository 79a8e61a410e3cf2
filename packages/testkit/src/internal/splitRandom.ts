/**
 * Independent random streams (generators of random numbers), each named after its purpose and derived from one seed.
 *
 * With one random stream for each purpose, drawing more numbers for one purpose, such as loss, does not change the
 * numbers for another, such as latency. Effect's seeded `Random` is not used here, because it needs 16 KB for each
 * random stream.
 *
 * The generator is sfc32 (Chris Doty-Humphrey, PractRand). The initial state of a generator is a hash of the name,
 * mixed by the finalizer of MurmurHash3.
 */
import * as Context from "effect/Context"
// oxlint-disable-next-line determinism/same-every-run -- this module provides a seeded SecureRandom
import * as SecureRandom from "effect/crypto/SecureRandom"
import * as Random from "effect/Random"
import { varySeed } from "./seedPrefix.ts"

const mix = (hash: number): number => {
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return hash ^ (hash >>> 16)
}

/** Returns a 32-bit hash of a string. */
export const hashString = (text: string, seed: number): number => {
  let hash = seed | 0
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
    hash = (hash << 13) | (hash >>> 19)
  }
  return mix(hash ^ text.length)
}

class Sfc32 implements Random.Random {
  #a: number
  #b: number
  #c: number
  #counter = 1

  constructor(name: string) {
    this.#a = hashString(name, 0x9e3779b9)
    this.#b = hashString(name, 0x243f6a88)
    this.#c = hashString(name, 0xb7e15162)
    // Discard the first numbers, so that the three parts of the state are well mixed.
    for (let i = 0; i < 15; i++) this.#next()
  }

  #next(): number {
    const result = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + result | 0
    return result >>> 0
  }

  nextDoubleUnsafe(): number {
    // Join 27 and 26 random bits to the 53 bits of a double, and divide by 2^53.
    const high = this.#next() >>> 5
    const low = this.#next() >>> 6
    return (high * 0x4000000 + low) / 0x20000000000000
  }

  nextIntUnsafe(): number {
    return Math.floor(this.nextDoubleUnsafe() * (Number.MAX_SAFE_INTEGER - Number.MIN_SAFE_INTEGER + 1)) +
      Number.MIN_SAFE_INTEGER
  }
}

/** Creates the stream with this name. The name should start with the seed. */
export const make = (name: string): Random.Random => new Sfc32(varySeed(name))

/** Like {@link make}, but returns a `SecureRandom`. The bytes are predictable, so use them only in tests. */
export const makeSecure = (name: string): SecureRandom.SecureRandom["Service"] => {
  const random = make(name)
  return SecureRandom.make((length) => Uint8Array.from({ length }, () => random.nextDoubleUnsafe() * 256))
}

/** Returns the `Random` and the `SecureRandom` of one process. The name should start with the seed. */
export const makeServices = (name: string): Context.Context<SecureRandom.SecureRandom> =>
  Context.make(Random.Random, make(name)).pipe(Context.add(SecureRandom.SecureRandom, makeSecure(`${name}/secrets`)))
