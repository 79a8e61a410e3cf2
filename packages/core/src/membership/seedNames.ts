/** Definitions for seeds that are host names, and so must be resolved to addresses. */
import type { Address } from "../Address.ts"

/** The host name that stands for the `Discovery` service. RFC 9476 reserves `.alt` for names outside the DNS. */
export const discoverySeed = "discovery.alt:1" as Address

/** Returns the name of a seed in the log. */
export const describeSeed = (seed: Address): string => seed === discoverySeed ? "discovery" : seed

/** Maximum number of addresses that are kept for a name. */
export const maxAddresses = 256
