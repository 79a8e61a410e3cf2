import { Address, Gossip, MemoryTransport, SealedTransport, Swim } from "@effect-gossip/core"
import { afterEach, assert, describe, it, vi } from "@effect/vitest"
import { Cause, Effect, Exit, FileSystem, Formatter, Layer, Redacted, type Scope } from "effect"
import * as Hex from "effect/encoding/Hex"

const secret = "the secret key of this test file"
const bytes = new TextEncoder().encode(secret)
const key = btoa(secret)
const hex = Hex.encode(bytes)

/** A part of the key in each encoding. */
const traces = [key.slice(8, 20), hex.slice(8, 20), bytes.subarray(4, 10).join(","), "secretkey"]

const services = Layer.mergeAll(
  FileSystem.layerNoop({}),
  Swim.layer(),
  Layer.provide(
    MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:1") }),
    MemoryTransport.layerNetwork
  )
)

type Attempt = Effect.Effect<unknown, { readonly _tag: string }, Layer.Success<typeof services> | Scope.Scope>

const failsWithoutKey = (attempt: Attempt) =>
  Effect.map(Effect.exit(Effect.provide(attempt, services)), (exit) => {
    assert(Exit.isFailure(exit) && Cause.hasFails(exit.cause))
    const printed = Cause.pretty(exit.cause) + Formatter.format(exit.cause) + JSON.stringify(exit.cause)
    for (const trace of traces) assert.notInclude(printed.replaceAll(/\s/g, ""), trace)
  })

const forms = [key, key.slice(4), key.slice(0, -1), hex, bytes, [...bytes], [key], { key }]

const places: Record<string, (value: never) => Attempt> = {
  keys: (keys) => Layer.build(Gossip.layer({ name: "a", keys })),
  sealing: (sealing) => Layer.build(Gossip.layer({ name: "a", sealing })),
  "a seed": (seed) => Layer.build(Gossip.layer({ name: "a", seeds: [seed] })),
  "all options": (options) => Layer.build(SealedTransport.layer(options))
}

describe("an error does not reveal a key", () => {
  for (const [place, attempt] of Object.entries(places)) {
    it.effect(`that is passed without Redacted as ${place}`, () =>
      Effect.forEach(forms, (form) => failsWithoutKey(attempt(form as never))))
  }

  it.effect("that is a passphrase in keys", () =>
    Effect.forEach(
      ["secret key", Redacted.make("secret key")],
      (form) => failsWithoutKey(places["keys"]!(form as never))
    ))

  it.effect("that is passed as the path of the key file", () =>
    failsWithoutKey(Layer.build(SealedTransport.layerFile({ path: key }))))

  afterEach(() => void vi.unstubAllEnvs())

  for (const variable of ["GOSSIP_SEALING", "GOSSIP_SEEDS", "GOSSIP_LEAVE_TIMEOUT"]) {
    it.effect(`that the environment has in ${variable}`, () => {
      vi.stubEnv(variable, key)
      return failsWithoutKey(Layer.build(Gossip.layerFromEnv({ name: "a" })))
    })
  }
})
