import { Address, Gossip, MemoryTransport, SealedTransport, Swim } from "@effect-gossip/core"
import * as PortableCipher from "@effect-gossip/core/PortableCipher"
import { Transport } from "@effect-gossip/core/Transport"
import { VirtualTime } from "@effect-gossip/testkit"
import { afterEach, assert, it, vi } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { logTo } from "../../support/logs.ts"

const keys = Redacted.make(btoa("k".repeat(32)))
const plain = Gossip.layer({ name: "a" })
afterEach(() => void vi.unstubAllEnvs())

/** Runs a node for a second. Returns its warnings and its failure. */
const problems = (
  node: ReturnType<typeof Gossip.layerFromEnv<undefined, undefined>>,
  reach: Transport["Service"]["reach"],
  address = "10.0.0.1:7946"
) => {
  const lines: Array<string> = []
  const layer = node.pipe(
    Layer.provide([Swim.layer(), Layer.effect(Transport, Transport.useSync((inner) => ({ ...inner, reach })))]),
    Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe(address) })),
    Layer.provide([MemoryTransport.layerNetwork, PortableCipher.layer, logTo(lines, "Warn")])
  )
  const run = Effect.provide(Effect.sleep("1 second"), layer)
  VirtualTime.runSync(Effect.catch(run, ({ message }) => Effect.sync(() => lines.push(`fails: ${message}`))))
  return lines.join("\n")
}

it("a node on a network does not start without protection", () => {
  assert.match(problems(plain, "network"), /^fails: .*keys.*TLS.*insecure/)
  assert.match(problems(plain, "network", "127.0.0.1:7946"), /^fails/)
})

it("the address decides if a transport does not state its reach", () => {
  assert.match(problems(plain, undefined), /^fails/)
  assert.isEmpty(problems(plain, undefined, "127.0.0.1:7946"))
  assert.isEmpty(problems(plain, undefined, "[::1]:7946"))
})

it("a node on a network starts with a key, a sealed transport or `insecure`", () => {
  assert.isEmpty(problems(Gossip.layer({ name: "a", keys }), "network"))
  assert.isEmpty(problems(Layer.provide(plain, SealedTransport.layer({ keys })), "network"))
  assert.isEmpty(problems(Gossip.layer({ name: "a", insecure: true }), "network"))
  vi.stubEnv("GOSSIP_INSECURE", "true")
  assert.isEmpty(problems(Gossip.layerFromEnv({ name: "a" }), "network"))
})

it.each(["GOSSIP_KEYS", "GOSSIP_KEY"])("a node warns if it ignores %s", (variable) => {
  vi.stubEnv(variable, Redacted.value(keys))
  assert.include(problems(plain, "private"), `${variable} is set`)
  assert.notInclude(problems(plain, "private"), Redacted.value(keys))
})

it("a node on loopback names that as the cause if a seed is remote", () => {
  const withSeed = (seed: string) => problems(Gossip.layer({ name: "a", seeds: [seed] }), "loopback", "127.0.0.1:7946")
  assert.match(withSeed("10.0.0.2:7946"), /loopback address.*10\.0\.0\.2/)
  assert.notInclude(withSeed("127.0.0.2:7946"), "loopback")
})

it("a node on loopback also names that cause if it advertises another address", () => {
  assert.match(problems(Gossip.layer({ name: "a", seeds: ["10.0.0.2:7946"] }), "loopback"), /bound to a loopback/)
})
