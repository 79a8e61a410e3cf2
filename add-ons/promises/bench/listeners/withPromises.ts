/** Measures the listeners of a channel or a map of `@effect-gossip/promises`. */
import { join, type Unsubscribe } from "@effect-gossip/promises"
import { channelOf, countEvent, kind, measureHeap, publishToEach, type Workload } from "./workload.ts"

const logger = { info: () => {}, warn: () => {}, error: (_: object, message: string) => console.error(message) }
const node = await join({ cluster: "listeners", maps: ["flags"], logger })
const flags = node.map<boolean>("flags")
await flags.has("a")

const end = (unsubscribe: Unsubscribe): void => unsubscribe()

const workloads: Record<string, Workload<Unsubscribe>> = {
  channel: {
    listen: (index) => node.channel(channelOf(index)).subscribe(() => countEvent()),
    end,
    notify: publishToEach((channel) => node.channel(channel).publish("hello"))
  },
  map: { listen: () => flags.subscribe(() => countEvent()), end, notify: () => flags.set("a", true) }
}
await measureHeap(workloads[kind]!)
