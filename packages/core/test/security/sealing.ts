/** Helpers for the tests of sealing. */
import * as Address from "@effect-gossip/core/Address"
import * as SealedTransport from "@effect-gossip/core/SealedTransport"
import { Effect, FileSystem, Layer } from "effect"

/** Returns the key that consists of a name and spaces. */
export const keyOf = (name: string): string => btoa(name.padEnd(32))

export const oldKey = keyOf("old")
export const newKey = keyOf("new")

export const addressOf = (index: number) => Address.makeUnsafe({ host: `10.0.0.${index + 1}`, port: 7946 })

export type Mode = SealedTransport.Options["mode"]

/** A sealed transport whose key file has the text that `read` returns. */
export const layerKeyFile = (read: () => string, mode?: Mode) =>
  Layer.provide(
    SealedTransport.layerFile({ path: "keys", mode }),
    FileSystem.layerNoop({ readFileString: () => Effect.sync(read) })
  )
