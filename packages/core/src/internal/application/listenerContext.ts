/**
 * Makes the context of a listener's fiber, which has the services of the caller of `listen` except its scope, its span and
 * its SQL transaction (`ownServices.ts`).
 *
 * Leaving these out copies all services, and that copy is larger than the rest of a listener. But the callers in a server
 * differ in only a few services, such as their request. So listeners share one context with the services that their
 * callers have in common, and each listener adds only its other services. The sharing changes no lookup.
 */
import * as Context from "effect/Context"
import { lastingServices } from "./ownServices.ts"

/** How many services can be added to a context before Effect copies it: the default `maxDepth` of `Context.makeUnsafe`. */
const maxAddedServices = 8

/**
 * The shared services can only become fewer, because a service of one request must not cause a new copy. So the sharing
 * starts afresh after this many listeners, or a few unusual callers would make all later listeners larger.
 */
const listenersPerGroup = 256

/** Listeners that have started one after another. */
interface Group {
  /** The services that all their callers have had. */
  common: Context.Context<never>
  size: number
}

/** The group that the next listener of an owner may join. It keeps the services of at most one caller in memory. */
const latestGroups = new WeakMap<object, Group>()

const startGroup = (owner: object, services: Context.Context<never>): Context.Context<never> => {
  latestGroups.set(owner, { common: services, size: 1 })
  return services
}

/**
 * Returns the services of a listener. There is room to add one more without a copy.
 *
 * @param owner stands for the listeners that may share services, such as those of one node
 */
export const makeListenerContext = (owner: object, caller: Context.Context<never>): Context.Context<never> => {
  const services = lastingServices(caller)
  const group = latestGroups.get(owner)
  if (group === undefined || group.size === listenersPerGroup) return startGroup(owner, services)

  const known = group.common.mapUnsafe
  const own = new Map<string, unknown>()
  for (const [key, service] of services.mapUnsafe) {
    const isCommon = known.has(key) && Object.is(known.get(key), service)
    if (!isCommon) own.set(key, service)
  }
  if (own.size >= maxAddedServices) return startGroup(owner, services)

  const hasAllKnown = services.mapUnsafe.size - own.size === known.size
  if (!hasAllKnown) group.common = Context.makeUnsafe(new Map([...services.mapUnsafe].filter(([key]) => !own.has(key))))
  group.size++
  return Context.merge(group.common, Context.makeUnsafe(own))
}
