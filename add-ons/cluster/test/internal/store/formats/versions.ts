import * as v1 from "./entities.v1.ts"

/** The committed data of each value that `entityVersion` has had. */
export const entityFormats: Readonly<Record<number, typeof v1>> = { 1: v1 }
