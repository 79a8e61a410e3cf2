/** Runs in the user's project, as a process of `effect-gossip dev`. */
import { join } from "@effect-gossip/promises"

await join()
