/** Lets a leaving node join the nodes at its seeds, because one of them may stay and take the data. */
import * as Effect from "effect/Effect"
import type { Address } from "../../../Address.ts"
import { within } from "../../../internal/time/timeLimits.ts"
import { Membership } from "../../../membership/Membership.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { Transport } from "../../../transport/Transport.ts"
import { addressesOf, describeFailure, type Lookup } from "../lookupResults.ts"
import { lookUpSeeds } from "../lookups.ts"
import { hasLeft, once } from "./membershipWaits.ts"

/** Time that the seeds have to answer a leaving node, in milliseconds. */
export const seedTimeout = 500

/** Time that DNS or the discovery has for a second lookup, before a node gives up its data, in milliseconds. */
const slowLookupTimeout = 5000

export const makeSeedSearch = Effect.fnUntraced(function*(seeds: ReadonlyArray<Address>) {
  const node = yield* LocalNode
  const membership = yield* Membership
  const transport = yield* Transport
  /** The result of the latest lookups. */
  let lookups: ReadonlyArray<Lookup> = []

  const join = (addresses: ReadonlyArray<Address>) =>
    Effect.suspend(() => {
      const unknown = addresses.filter((address) => !node.members.hasAddress(address))
      return hasLeft(membership, node.id) ? Effect.void : within(seedTimeout, Effect.ignore(membership.join(unknown)))
    })
  const lookUpQuickly = yield* once(lookUpSeeds(transport, seeds, seedTimeout))
  const joinSeeds = yield* once(join(seeds))
  const lookUpSlowlyAndJoin = yield* once(
    Effect.tap(lookUpSeeds(transport, seeds, slowLookupTimeout), (found) => join(addressesOf(found)))
  )

  return {
    /** Joins the seeds, unless one of their nodes is a member already. */
    meetIfUnknown: Effect.gen(function*() {
      lookups = yield* Effect.catchCause(lookUpQuickly, () => Effect.succeed(lookups))
      if (!addressesOf(lookups).some((address) => node.members.hasAddress(address))) yield* Effect.exit(joinSeeds)
    }),
    /** Joins the seeds. Repeats failed lookups with more time, because the name server may only be slow. */
    meetAll: Effect.gen(function*() {
      yield* Effect.exit(joinSeeds)
      if (describeFailure(lookups) === undefined) return
      lookups = yield* Effect.catchCause(lookUpSlowlyAndJoin, () => Effect.succeed(lookups))
    }),
    /** Returns a clause about the failure of the latest lookups, if they have failed. */
    failure: () => describeFailure(lookups)
  }
})

export type SeedSearch = Effect.Success<ReturnType<typeof makeSeedSearch>>
