import { describe } from "@effect/vitest"
import * as Layer from "effect/Layer"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import * as Address from "../src/Address.ts"
import * as DirectMail from "../src/broadcast/DirectMail.ts"
import * as DirectMailWithRepair from "../src/broadcast/DirectMailWithRepair.ts"
import * as PushThenPull from "../src/broadcast/PushThenPull.ts"
import * as RumorMongering from "../src/broadcast/RumorMongering.ts"
import * as Crdt from "../src/crdt/Crdt.ts"
import * as Gossip from "../src/Gossip.ts"
import * as ClusterBus from "../src/membership/ClusterBus.ts"
import * as Heartbeat from "../src/membership/Heartbeat.ts"
import * as Swim from "../src/membership/Swim.ts"
import { PresenceOptions } from "../src/presence/internal/options.ts"
import * as Presence from "../src/presence/Presence.ts"
import { CrdtOptions, MapOptions } from "../src/replication/internal/collection/options.ts"
import * as ReplicatedCrdt from "../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../src/replication/ReplicatedMap.ts"
import { TopicOptions } from "../src/topic/internal/options.ts"
import * as Topic from "../src/topic/Topic.ts"
import * as MemoryTransport from "../src/transport/MemoryTransport.ts"
import * as SealedTransport from "../src/transport/SealedTransport.ts"
import { check } from "./support/optionRanges.ts"

const entry = { key: Schema.String, value: Schema.Int }
const address = Address.fromStringUnsafe("10.0.0.1:7946")
const keys = Redacted.make(btoa("k".repeat(32)))

const topic = (options: object = {}) => {
  class News extends Topic.Service<News>()("News", { payload: Schema.Int, ...options }) {}
  return News.layer
}

const map = (options: object = {}) => {
  class Prices extends ReplicatedMap.Service<Prices>()("Prices", { ...entry, ...options }) {}
  return Prices.layer
}

const crdt = (options: object = {}) => {
  class Visits extends ReplicatedCrdt.Service<Visits>()("Visits", { crdt: Crdt.PNCounter, ...options }) {}
  return Visits.layer
}

const presence = (options: object = {}) => {
  class Online extends Presence.Service<Online>()("Online", { ...entry, ...options }) {}
  return Online.layer
}

describe("a node starts with each value in the range of an option, or the error names that option", () => {
  // The features run too, because an option of the node can conflict with their defaults.
  const features = Layer.mergeAll(topic(), map(), crdt(), presence())
  check("the node", Gossip.Options, (gossip) => ({ gossip, layer: features }))

  const parts = { Swim, Heartbeat, ClusterBus, DirectMail, DirectMailWithRepair, PushThenPull, RumorMongering }
  for (const [name, part] of Object.entries(parts)) {
    check(name, part.Options, (options) => ({ parts: part.layer(options) }))
  }
  check("MemoryTransport", MemoryTransport.Options, (options) => ({
    parts: Layer.provide(MemoryTransport.layer({ address, ...options }), MemoryTransport.layerNetwork)
  }))
  check("SealedTransport", SealedTransport.Options, (options) => ({
    parts: SealedTransport.layer({ keys, ...options })
  }))

  check("a topic", TopicOptions, (options) => ({ layer: topic(options) }))
  check("a map", MapOptions, (options) => ({ layer: map(options) }))
  check("a CRDT", CrdtOptions, (options) => ({ layer: crdt(options) }))
  check("presence", PresenceOptions, (options) => ({ layer: presence(options) }))
})
