/** The options that need real sockets. The test of the same name in `core` has the others. */
import { Gossip } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { describe, it } from "@effect/vitest"
import { Effect, Layer, Record, Redacted, Schema } from "effect"
import { assertBlames, type OptionValue, optionValues } from "../../core/test/support/optionValues.ts"
import { allFields } from "../src/internal/settings.ts"
import { start, temporaryDirectory } from "./nodes.ts"

const loopback = { host: "127.0.0.1", port: 0 }
const keys = Redacted.make(btoa("k".repeat(32)))

/** Whether only `NodeGossip.layer` has an option, or adds values to it. `tls` is left out, because it needs files. */
const isOwnOption = (name: string) => name === "discovery" || (name !== "tls" && !(name in Gossip.Options.fields))

/** Another program may use the highest port, so the tests try only the port 0. */
const needsNoFixedPort = ({ name, value }: OptionValue) => !/port$/i.test(name) || value === 0

const check = (value: OptionValue, layer: Layer.Layer<NodeGossip.Services, { readonly message: string }>) =>
  Effect.catch(Effect.scoped(start(layer)), ({ message }) => Effect.sync(() => assertBlames(message, value)))

describe("a node starts with each value in the range of an option, or the error names that option", () => {
  it.live("NodeGossip", () =>
    Effect.gen(function*() {
      const base = { ...loopback, localDirectory: yield* temporaryDirectory }
      const fields = Record.filter(allFields, (_, name) => isOwnOption(name))
      for (const value of optionValues(Schema.Struct(fields)).filter(needsNoFixedPort)) {
        yield* check(value, NodeGossip.layer({ ...base, ...value.options }))
      }
    }))

  it.live("UdpTransport", () =>
    Effect.gen(function*() {
      const Node = () => NodeGossip.layer({ discovery: "seeds", socket: false, keys })
      for (const value of optionValues(UdpTransport.Options).filter(needsNoFixedPort)) {
        yield* check(value, Layer.provide(Node(), UdpTransport.layer({ ...loopback, ...value.options })))
      }
    }))
})
