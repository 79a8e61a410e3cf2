/** The host names of a simulation. A host stands for nodes or addresses, as the DNS name of a service does. */
import * as Address from "@effect-gossip/core/Address"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Host } from "../../Simulation.ts"
import { isSameFamily } from "../network/routes.ts"
import { InvalidOption, SimulationError, UnknownNode } from "./errors.ts"
import type { NodeTable, Shared } from "./nodes.ts"

/** The port of all nodes. */
export const port = 7946

/** Creates the functions that register host names, and that find the address of a seed node. */
export const makeHosts = <R, E>({ network, onDefect }: Shared<R, E>, { all, byName, up }: NodeTable<R>) => {
  const hosts = new Set<string>()
  const setHost = (name: string, host: Host) => {
    const addressesOf = (names: ReadonlyArray<string>) =>
      names.flatMap((name) => byName.get(name)?.info.addresses ?? [Address.fromStringUnsafe(name)])
    const resolve = (from: Address.Address) => {
      const node = all.find(({ info }) => info.address === from)?.info.name ?? from
      const running = up().map(({ info }) => info.name)
      try {
        return addressesOf(typeof host === "function" ? host({ node, running, now: network.now() }) : host)
      } catch (defect) {
        onDefect(defect)
        return []
      }
    }
    return Effect.gen(function*() {
      const unknown = typeof host === "function" ?
        undefined :
        host.find((name) => !byName.has(name) && Option.isNone(Address.fromStringOption(name)))
      if (unknown !== undefined) return yield* new SimulationError({ reason: new UnknownNode({ name: unknown }) })
      yield* Effect.mapError(
        network.setHost(name, resolve),
        (error) => new SimulationError({ reason: new InvalidOption({ option: "hosts", problem: error.message }) })
      )
      hosts.add(name)
    })
  }

  /** Returns the address of a seed. The seed is the name of a node, the name of a host, or an address. */
  const seedAddress = (seed: string, own: ReadonlyArray<Address.Address>): string => {
    const node = byName.get(seed)?.info
    if (node === undefined) return hosts.has(seed) ? `${seed}:${port}` : seed
    // choose an address of a family that the joining node also has, if possible
    return node.addresses.find((address) => own.some((each) => isSameFamily(each, address))) ?? node.address
  }

  return { setHost, seedAddress }
}
