/** Measures the listeners of a channel of node-redis, on the server at `REDIS_URL`. */
import { createClient } from "redis"
import { channelOf, countEvent, measureHeap, publishToEach } from "./workload.ts"

const url = process.env["REDIS_URL"]
if (url === undefined) throw new Error("REDIS_URL is missing. Run this program with `pnpm add-ons bench listeners`")
const subscriber = await createClient({ url }).connect()
const publisher = await createClient({ url }).connect()

await measureHeap({
  listen: (index) => subscriber.subscribe(channelOf(index), () => countEvent()),
  end: (_, index) => subscriber.unsubscribe(channelOf(index)),
  notify: publishToEach((channel) => publisher.publish(channel, "hello"))
})
