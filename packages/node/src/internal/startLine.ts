/** Describes a node in a log line at its start, and in its status. */
import * as Address from "@effect-gossip/core/Address"
import type { Status } from "@effect-gossip/core/node/Status"
import { ReplicaStore } from "@effect-gossip/core/replication/ReplicaStore"
import { Transport } from "@effect-gossip/core/transport/Transport"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { networkInterfaces } from "node:os"
import type { Settings } from "./settings.ts"

/** Returns false if the advertised address has another port than the node, or belongs to no interface of this machine. */
const ownsAddress = (settings: Settings, address: Address.Address): boolean => {
  if (settings.advertise === undefined) return true
  const { host, port } = Address.parts(address)
  if (settings.port !== 0 && settings.port !== port) return false
  return !Address.isNumeric(address) || Address.isLoopback(address) ||
    Object.values(networkInterfaces()).flat().some((one) => one?.address === host)
}

const describeKey = ({ discovery, keys, sealing }: Settings): string | undefined => {
  if (keys === undefined && discovery !== "local") return undefined
  return `${keys === undefined ? "generated key" : "key"}${sealing === undefined ? "" : ` (${sealing})`}`
}

export const describeNode = Effect.fnUntraced(
  function*(settings: Settings, status: Status["Service"]) {
    const transport = yield* Transport
    const isDurable = Option.exists(yield* Effect.serviceOption(ReplicaStore), (store) => store.isDurable)
    const facts = {
      cluster: settings.cluster,
      ...settings.zone && { zone: settings.zone },
      protocol: settings.protocol,
      protection: [transport.protection, describeKey(settings)].filter(Boolean).join(" and ") || "none",
      discovery: settings.discovery,
      leases: settings.leaseStore ?? "none",
      store: settings.directory ?? (isDurable ? "custom" : "memory")
    }
    const { discovery, store } = facts
    yield* status.add(
      Effect.sync(() => ({
        settings: { discovery, store, ownsAddress: ownsAddress(settings, transport.address) ? "yes" : "no" }
      }))
    )
    const described = Object.entries(facts).map(([name, value]) => `${name}: ${value}`).join(", ")
    yield* Effect.logInfo(`${settings.name} listens at ${transport.address} (${described})`)
  }
)
