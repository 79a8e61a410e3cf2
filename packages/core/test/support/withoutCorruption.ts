import type * as Fault from "@effect-gossip/testkit/Fault"

/** Replaces corruption with loss. A flipped bit can turn data into other valid data, which only a cluster key reveals. */
export const withoutCorruption = (fault: Fault.Fault): Fault.Fault =>
  fault._tag === "Link" && fault.link.corruption !== undefined
    ? { ...fault, link: { loss: fault.link.corruption } }
    : fault
