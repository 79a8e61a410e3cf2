/** The layers that defend a node in each setting. The keys are fixed, so that runs can be repeated. */
import { Swim } from "@effect-gossip/core"
import * as SealedTransport from "@effect-gossip/core/SealedTransport"
import { Transport } from "@effect-gossip/core/Transport"
import { Effect, Layer, Redacted } from "effect"
import type { Setting } from "./model.ts"

const keyOf = (owner: string) => Redacted.make(btoa(owner.padEnd(32)))

/** The layers between `Gossip.layer` and the transport. */
export const defences = (setting: Setting) =>
  Layer.merge(Swim.layer(), setting === "outsider" ? SealedTransport.layer({ keys: keyOf("cluster") }) : Layer.empty)

/** Returns the transports of the attacker. Against a cluster with keys, it also tries messages with a wrong key. */
export const attackerTransports = Effect.fnUntraced(function*(setting: Setting, plain: Transport["Service"]) {
  if (setting !== "outsider") return [plain]
  return [plain, yield* Effect.provideService(SealedTransport.make({ keys: keyOf("guess") }), Transport, plain)]
})
