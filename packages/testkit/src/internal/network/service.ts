/** The service `SimulatedNetwork`: it checks each change, notes it in the trace, and applies it to the network. */
import type { Address } from "@effect-gossip/core/Address"
import * as Effect from "effect/Effect"
import * as Formatter from "effect/Formatter"
import * as Result from "effect/Result"
import type { Group, Link, LinkSetting, Partition, SimulatedNetwork } from "../../SimulatedNetwork.ts"
import { MutableCounters } from "./endpoints.ts"
import { InvalidHost, InvalidLink, SimulatedNetworkError } from "./errors.ts"
import * as Links from "./links.ts"
import * as LinkSet from "./linkSet.ts"
import * as NameService from "./nameService.ts"
import type { Network } from "./networkModel.ts"
import { makeTransports } from "./transports.ts"

export const orInvalid = <A>(result: Result.Result<A, Links.InvalidSetting>): Effect.Effect<A, SimulatedNetworkError> =>
  Effect.fromResult(
    Result.mapError(result, (invalid) => new SimulatedNetworkError({ reason: new InvalidLink(invalid) }))
  )

/** `defaultLink` has the properties that apply where a call of `setDefaultLink` leaves one out. */
export const serviceOf = (network: Network, defaultLink: Link): SimulatedNetwork["Service"] => {
  const { endpoints, links, names, partitions, routes, trace } = network

  const identityOf = (address: Address): Address => routes.ownerOf(address) ?? address
  const toSet = (group: Group): ReadonlySet<Address> =>
    new Set(Array.from(typeof group === "string" ? [group] : group, identityOf))
  const linksOf = (from: Group | "all", to: Group | "others" | "all", isTwoWay: boolean): LinkSet.LinkSet => {
    const sources = from === "all" ? "all" : toSet(from)
    if (to === "all") return { from: sources, to: "all", isTwoWay }
    return { from: sources, to: to === "others" ? "others" : toSet(to), isTwoWay }
  }

  const partition = (name: string, between: LinkSet.LinkSet): Partition => {
    const text = `${name}: ${LinkSet.format(between)}`
    trace.note(text)
    partitions.add(between)
    return {
      heal: Effect.sync(() => {
        trace.note(`healed ${text}`)
        partitions.remove(between)
      })
    }
  }

  const setLink = (name: string, between: LinkSet.LinkSet, options: Partial<Link>) =>
    Effect.map(orInvalid(Links.compile(options)), (link): LinkSetting => {
      const setting: Links.Setting = { links: between, properties: link }
      const text = `${name}: ${LinkSet.format(between)} ${Formatter.format(options)}`
      trace.note(text)
      links.add(setting)
      return {
        reset: Effect.sync(() => {
          if (!links.has(setting)) return
          trace.note(`reset ${text}`)
          links.remove(setting)
        })
      }
    })

  return {
    ...makeTransports(network),
    now: () => trace.at(),
    setDefaultLink: (options) =>
      Effect.map(Effect.suspend(() => orInvalid(Links.compileAll({ ...defaultLink, ...options }))), (link) => {
        trace.note(`default link: ${Formatter.format(options)}`)
        links.setBase(link)
      }),
    setLink: (from, to, options) => Effect.suspend(() => setLink("link", linksOf(from, to, true), options)),
    setLinkOneWay: (from, to, options) =>
      Effect.suspend(() => setLink("one-way link", linksOf(from, to, false), options)),
    resetLinks: Effect.sync(() => {
      trace.note("links reset")
      links.reset()
    }),
    setHost: (text, addresses) =>
      Effect.suspend(() => {
        const host = NameService.parseHost(text)
        if (host === undefined) {
          return Effect.fail(new SimulatedNetworkError({ reason: new InvalidHost({ host: text }) }))
        }
        trace.note(`host ${host}: ${typeof addresses === "function" ? "computed" : addresses.join(" ")}`)
        names.set(host, addresses)
        return Effect.void
      }),
    setLookups: (from, options) =>
      Effect.map(Effect.suspend(() => orInvalid(NameService.compile(options))), (lookups): LinkSetting => {
        const group = from === "all" ? "all" : toSet(from)
        const setting: NameService.Setting = { from: group, lookups }
        const text = `lookups: ${group === "all" ? group : [...group].join(" ")} ${Formatter.format(options)}`
        trace.note(text)
        names.add(setting)
        return {
          reset: Effect.sync(() => {
            const wasActive = names.remove(setting)
            if (wasActive) trace.note(`reset ${text}`)
          })
        }
      }),
    setNat: (address, { outside, reachable }) =>
      Effect.sync(() => {
        const text = `NAT: ${address} as ${outside}, ${reachable ? "reachable" : "only replies"}`
        trace.note(text)
        const remove = routes.addNat(identityOf(address), outside, reachable)
        return {
          reset: Effect.sync(() => {
            const wasActive = remove()
            if (wasActive) trace.note(`removed ${text}`)
          })
        }
      }),
    partition: (group, from = "others") => Effect.sync(() => partition("partition", linksOf(group, from, true))),
    oneWayPartition: (from, to = "others") =>
      Effect.sync(() => partition("one-way partition", linksOf(from, to, false))),
    powerOff: (address) => Effect.sync(() => network.powerOff(identityOf(address))),
    disconnect: (address) =>
      Effect.sync(() => {
        trace.note(`disconnect: ${address}`)
        partitions.disconnect(identityOf(address))
      }),
    reconnect: (address) =>
      Effect.sync(() => {
        trace.note(`reconnect: ${address}`)
        partitions.reconnect(identityOf(address))
      }),
    resetConnections: (group = "all", from = "all") =>
      Effect.sync(() => {
        const between = linksOf(group, from, true)
        trace.note(`reset connections: ${LinkSet.format(between)}`)
        return network.resetConnections(between)
      }),
    heal: Effect.sync(() => {
      trace.note("heal")
      partitions.clear()
    }),
    isConnected: (from, to) => partitions.between(identityOf(from), identityOf(to)) === undefined,
    totals: () => network.totals(),
    countersOf: (address) => ({ ...(endpoints.get(identityOf(address))?.counters ?? new MutableCounters()) }),
    traceHash: () => trace.hash.toString(),
    observe: (observer) => trace.observers.add(observer),
    note: (text) => Effect.sync(() => trace.note(text))
  }
}
