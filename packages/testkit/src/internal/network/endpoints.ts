/** State that a simulated network keeps for each address. */
import type { Address } from "@effect-gossip/core/Address"
import type * as Random from "effect/Random"
import type { Counters, Outcome } from "../../SimulatedNetwork.ts"
import * as SplitRandom from "../splitRandom.ts"
import { type LinkQueue, LinkQueues } from "./linkQueues.ts"

export class MutableCounters implements Counters {
  datagramsSent = 0
  datagramBytesSent = 0
  datagramsReceived = 0
  datagramBytesReceived = 0
  connections = 0
  openConnections = 0
  connectionBytesSent = 0
}

/**
 * Counters, send queues and random streams of one address.
 *
 * A random stream is a seeded generator of random numbers. Each kind of random decision has its own stream. If a test
 * adds loss, for example, the latencies stay the same.
 */
export class Endpoint {
  readonly counters = new MutableCounters()
  /** The open TCP sockets. */
  readonly sockets = new Set<{ drop(outcome: Outcome): void }>()
  /** Whether the machine has lost power. Such a machine answers no TCP packet, not even with a reset. */
  isOff = false
  /** Hash of the address. The hash of all network events (see `trace.ts`) uses this number in place of the address. */
  readonly hash: number
  readonly latency: Random.Random
  readonly loss: Random.Random
  readonly duplication: Random.Random
  readonly reordering: Random.Random
  readonly tcp: Random.Random
  readonly #seed: string
  // these objects are created on first use, because most endpoints never need them
  #corruptionRandom: Random.Random | undefined
  #spoofingRandom: Random.Random | undefined
  #lookupsRandom: Random.Random | undefined
  #queues: LinkQueues | undefined

  constructor(seed: string, address: Address) {
    this.#seed = `${seed}/${address}`
    this.hash = SplitRandom.hashString(address, 0)
    this.latency = this.#random("latency")
    this.loss = this.#random("loss")
    this.duplication = this.#random("duplication")
    this.reordering = this.#random("reordering")
    // This name seeds the generator, so another name would change the run of every seed.
    this.tcp = this.#random("streams")
  }

  get corruption(): Random.Random {
    this.#corruptionRandom ??= this.#random("corruption")
    return this.#corruptionRandom
  }

  get spoofing(): Random.Random {
    this.#spoofingRandom ??= this.#random("spoofing")
    return this.#spoofingRandom
  }

  get lookups(): Random.Random {
    this.#lookupsRandom ??= this.#random("lookups")
    return this.#lookupsRandom
  }

  getOrAddQueue(address: Address, now: number): LinkQueue {
    this.#queues ??= new LinkQueues()
    return this.#queues.getOrAdd(address, now)
  }

  #random(decision: string): Random.Random {
    return SplitRandom.make(`${this.#seed}/${decision}`)
  }
}

export class Endpoints {
  readonly #endpoints = new Map<Address, Endpoint>()
  readonly #seed: string

  constructor(seed: string) {
    this.#seed = seed
  }

  get(address: Address): Endpoint | undefined {
    return this.#endpoints.get(address)
  }

  getOrMake(address: Address): Endpoint {
    return this.#endpoints.getOrInsertComputed(address, () => new Endpoint(this.#seed, address))
  }

  /** Returns a random one of the addresses that have used the network. Its machine may have lost power since. */
  draw(random: Random.Random): Address {
    return [...this.#endpoints.keys()][Math.floor(random.nextDoubleUnsafe() * this.#endpoints.size)]!
  }

  /** Returns the hash of an address, without creating an endpoint for it. */
  hashOf(address: Address): number {
    return this.#endpoints.get(address)?.hash ?? SplitRandom.hashString(address, 0)
  }
}
