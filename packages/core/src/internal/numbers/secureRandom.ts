// oxlint-disable-next-line determinism/same-every-run -- the simulator provides a seeded SecureRandom
import * as SecureRandom from "effect/crypto/SecureRandom"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"

/** Returns random bytes from the `SecureRandom` service in the context, or from WebCrypto if there is none. */
export const secretBytes = (size: number): Effect.Effect<Uint8Array> =>
  Effect.flatMap(
    Effect.serviceOption(SecureRandom.SecureRandom),
    Option.match({
      onSome: (random) => random.randomBytes(size),
      onNone: () => Effect.sync(() => SecureRandom.randomBytesUnsafe(size))
    })
  )
