/** The flag `--settle` of the commands that measure idle processes. */
import { int } from "../shared/commonFlags.ts"

/**
 * V8 shrinks the heap of an idle process twice, about 105 s and 210 s after its start. That work costs CPU time and frees
 * memory, so only a later measurement shows the lasting costs.
 */
export const settle = int("settle", "Seconds that idle processes run before they are measured", 0, 3600, 240)
