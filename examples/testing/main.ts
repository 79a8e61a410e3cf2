/**
 * Searches for faults that break a leader election, and shows that a second version withstands them.
 *
 * Run `node examples/testing/main.ts run.svg` to also write the timeline of the failed run as a picture.
 */
import { Simulation, Timeline } from "@effect-gossip/testkit"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import { Effect } from "effect"
import { layerByLease, layerByView } from "./leader.ts"
import { search } from "./search.ts"

console.log("by view: the live node with the lowest name leads, if it sees a majority")
const byView = search(layerByView)
console.log(Simulation.format(byView))

const file = process.argv[2]
if (file !== undefined && byView._tag === "Failed") {
  await Effect.runPromise(Effect.provide(Timeline.writeFile(byView.timeline, file), NodeFileSystem.layer))
}

console.log("\nby lease: the same, but the node also needs promises of a majority")
console.log(Simulation.format(search(layerByLease)))
