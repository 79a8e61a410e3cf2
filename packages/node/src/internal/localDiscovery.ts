/** Finds the processes of this machine. */
import * as Discovery from "@effect-gossip/core/Discovery"
import * as Effect from "effect/Effect"
import { mayListen } from "./listening.ts"

const isRunning = (address: string) => {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address)!
  return mayListen({ host, port: Number(port) })
}

export const make = Effect.map(Discovery.makeLeaseStore, (stored) =>
  Discovery.Discovery.of({
    ...stored,
    register: Effect.fnUntraced(function*(own) {
      const { lookup } = yield* stored.register(own)
      const running = (addresses: ReadonlyArray<string>) =>
        Effect.filter(addresses.filter((address) => address !== own), isRunning, { concurrency: 16 })
      return { lookup: Effect.flatMap(lookup, running) }
    })
  }))
