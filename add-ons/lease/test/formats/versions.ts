import * as v1 from "./leases.v1.ts"

/** The committed data of each value that `leaseVersion` has had. */
export const leaseFormats: Readonly<Record<number, typeof v1>> = { 1: v1 }
