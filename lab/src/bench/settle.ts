/** The flag `--settle` of the commands that measure idle processes. */
import { int } from "../shared/flags.ts"

/**
 * V8 shrinks the heap of an idle process twice, about 105 s and 210 s after its start. That work costs CPU time and frees
 * memory, so only a later measurement shows the lasting costs.
 */
export const settle = int("settle", "Seconds that idle processes run before they are measured", {
  min: 0,
  max: 3600,
  default: 240
})
