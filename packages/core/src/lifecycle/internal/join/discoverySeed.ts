/**
 * Connects the service `Discovery`, which lists the addresses of other nodes, to the membership protocol.
 *
 * The seeds of the node contain a reserved host name, `discoverySeed`. This file wraps the transport, so that a lookup
 * of that name returns the address of this node, followed by the discovered addresses. The code that joins, heals a
 * partition or leaves can then treat the discovery like any other seed.
 */
import * as Array from "effect/Array"
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import { type Address, fromStringOption, isNumeric } from "../../../Address.ts"
import { describe } from "../../../internal/errors/describeCause.ts"
import { ReportDefect } from "../../../internal/errors/reportDefect.ts"
import { makeWarn } from "../../../internal/reporting/warnings.ts"
import type { Discovery, Registration, Self } from "../../../membership/Discovery.ts"
import { InvalidSeed } from "../../../membership/errors.ts"
import { discoverySeed, maxAddresses } from "../../../membership/seedNames.ts"
import { TransportError, Unreachable } from "../../../transport/errors.ts"
import { Transport } from "../../../transport/Transport.ts"
import { none, type ReadyList, ReadyNodes } from "./readyNodes.ts"

/** Time that a name service has for one name, in milliseconds. */
const nameTimeout = 3000

/** Maximum number of invalid items of one lookup that get a warning. */
const maxWarnings = 8

/** The questions that the discovery asks about its node. */
interface NodeFacts {
  readonly hasBeenReady: () => boolean
  /**
   * A node that has left must stop appearing in the lists of other nodes, because it no longer gives them data, even if
   * its process still runs.
   */
  readonly hasLeft: () => boolean
  /** Returns whether a live peer has the address. The discovery asks this before it deletes a record. */
  readonly hasMemberAt: (address: Address) => boolean
}

const unbuiltNode: NodeFacts = { hasBeenReady: () => false, hasLeft: () => false, hasMemberAt: () => false }

/**
 * The discovery of the node that is being built. The discovery registers before the node exists, because the node needs
 * the wrapped transport. So `startup.ts` calls `onNodeBuilt` later. The default is for a node without `Discovery`.
 */
export const CurrentDiscovery = Context.Reference<{
  readonly readyNodes: ReadyList
  readonly onNodeBuilt: (node: NodeFacts) => void
}>("@effect-gossip/core/lifecycle/internal/join/discoverySeed", {
  defaultValue: () => ({ readyNodes: none, onNodeBuilt: () => {} })
})

const pollReadyNodes = Effect.fnUntraced(function*({ readyNodes: read }: Registration, hasBeenReady: () => boolean) {
  if (read === undefined) return none
  const readyNodes = new ReadyNodes({ read, hasBeenReady, scope: yield* Effect.scope })
  yield* readyNodes.start
  return readyNodes
})

/** Takes the result of a lookup of `discoverySeed`, and removes this node, which is always first, listed or not. */
export const discoveredItems = (resolved: ReadonlyArray<Address>): ReadonlyArray<Address> => resolved.slice(1)

const make = Effect.fnUntraced(function*(discovery: Discovery["Service"], name: string) {
  const transport = yield* Transport
  const warn = yield* makeWarn({ address: transport.address })
  const reportDefect = yield* ReportDefect
  let node = unbuiltNode
  const onNodeBuilt = (built: NodeFacts) => {
    node = built
  }
  const self: Self = {
    name,
    hasBeenReady: () => node.hasBeenReady() && !node.hasLeft(),
    hasMemberAt: (address) => node.hasMemberAt(address)
  }
  const registration = yield* discovery.register(transport.address, self)
  const readyNodes = yield* pollReadyNodes(registration, () => node.hasBeenReady())

  const resolve = (address: Address): Effect.Effect<ReadonlyArray<Address>> => {
    if (isNumeric(address)) return Effect.succeed([address])
    // If the lookup gives no address, keep the host name in the list, so that `lookups.ts` can find out why. Dropping the
    // name could leave the list empty, and this node would then start a new cluster.
    return transport.resolve(address).pipe(Effect.timeout(nameTimeout), Effect.orElseSucceed(() => [address]))
  }

  /**
   * Returns the addresses of the listed items. Skips an invalid item, such as `":7946"` for an instance that has no
   * address yet. But fails if no other node is left, because this node would otherwise start a second cluster.
   */
  const resolveAll = Effect.fnUntraced(function*(listed: ReadonlyArray<string>) {
    // The API of a platform can return `null` for a missing address, whatever its types say.
    const items = yield* Random.shuffle(new Set(listed.map(String)))
    const valid = Array.getSomes(items.map(fromStringOption))
    const invalid = items.filter((item) => Option.isNone(fromStringOption(item))).sort()
    const found = (yield* Effect.forEach(valid.slice(0, maxAddresses), resolve, { concurrency: 16 })).flat()

    const hasOtherNode = found.some((address) => address !== transport.address)
    if (invalid.length > 0 && !hasOtherNode) return yield* new InvalidSeed({ seed: invalid[0]! })
    for (const seed of invalid.slice(0, maxWarnings)) {
      warn(`item ${seed}`, `this node skips an item of its discovery, because ${new InvalidSeed({ seed }).message}`)
    }
    return Array.prepend(found, transport.address)
  })

  const discover = registration.lookup.pipe(
    Effect.flatMap(resolveAll),
    Effect.catchCause((failure) => {
      reportDefect("the discovery", failure)
      const cause = Cause.squash(failure)
      warn("lookup", `the discovery of other nodes has failed: ${describe(cause)}`)
      return Effect.fail(new TransportError({ reason: new Unreachable({ address: discoverySeed, cause }) }))
    })
  )
  return Context.make(Transport, {
    ...transport,
    resolve: (host) => host === discoverySeed ? discover : transport.resolve(host)
  }).pipe(Context.add(CurrentDiscovery, { readyNodes, onNodeBuilt }))
})

/** Replaces the transport with one that also resolves {@link discoverySeed}. `name` is the name of the node. */
export const layer = (discovery: Discovery["Service"], name: string) => Layer.effectContext(make(discovery, name))
