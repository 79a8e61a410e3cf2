import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Address from "../../src/Address.ts"
import * as MemoryTransport from "../../src/transport/MemoryTransport.ts"
import * as SealedTransport from "../../src/transport/SealedTransport.ts"
import * as Transport from "../../src/transport/Transport.ts"

it.live("SealedTransport passes hasBeenReady to the transport that it wraps", () =>
  Effect.gen(function*() {
    const inner = yield* MemoryTransport.makeNetwork().open({ address: Address.fromStringUnsafe("10.0.0.1:7946") })
    let hasBeenReadyForInner: boolean | undefined
    const accept: typeof inner.accept = (handler, hasBeenReady) => {
      hasBeenReadyForInner = hasBeenReady?.()
      return inner.accept(handler, hasBeenReady)
    }
    const sealed = yield* SealedTransport.make({ keys: yield* SealedTransport.generateKey }).pipe(
      Effect.provideService(Transport.Transport, { ...inner, accept })
    )
    yield* sealed.accept(() => Effect.void, () => false)
    assert.strictEqual(hasBeenReadyForInner, false)
  }))
