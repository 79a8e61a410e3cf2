/** Describes a node in a log line at its start, and in its status. */
import { ReplicaStore } from "@effect-gossip/core/ReplicaStore"
import type { Status } from "@effect-gossip/core/Status"
import { Transport } from "@effect-gossip/core/Transport"
import * as Effect from "effect/Effect"
import type { LocalFolder } from "./localFolder.ts"
import type { Settings } from "./settings.ts"

const describeKey = ({ discovery, keys, sealing }: Settings): string | undefined => {
  if (keys === undefined && discovery !== "local") return undefined
  return `${keys === undefined ? "generated key" : "key"}${sealing === undefined ? "" : ` (${sealing})`}`
}

export const describeNode = Effect.fnUntraced(
  function*(settings: Settings, local: LocalFolder | undefined, status: Status["Service"]) {
    const transport = yield* Transport
    const facts = {
      cluster: settings.cluster,
      protocol: settings.protocol,
      protection: [transport.protection, describeKey(settings)].filter(Boolean).join(" and ") || "none",
      discovery: settings.discovery,
      leases: settings.voters === undefined ? local?.database ?? settings.leaseStore ?? "none" : "voters",
      store: settings.directory ?? ((yield* ReplicaStore)?.isDurable ? "custom" : "memory")
    }
    const { discovery, store } = facts
    yield* status.add(Effect.succeed({ settings: { discovery, store } }))
    const described = Object.entries(facts).map(([name, value]) => `${name}: ${value}`).join(", ")
    yield* Effect.logInfo(`${settings.name} listens at ${transport.address} (${described})`)
  }
)
