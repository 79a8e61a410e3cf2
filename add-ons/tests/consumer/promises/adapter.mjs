/** Runs in the user's project: the adapter connects two servers, if the application has installed only socket.io. */
import { join } from "@effect-gossip/promises"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import assert from "node:assert/strict"
import { once } from "node:events"
import { Server } from "socket.io"

const nodes = [await join(), await join()]
const [first, second] = nodes.map((node) => new Server(0, { adapter: createAdapter(node) }))

const received = once(first.of("/"), "greeting", { signal: AbortSignal.timeout(30_000) })
second.serverSideEmit("greeting", "hello")
assert.deepEqual(await received, ["hello"])

await Promise.all([first.close(), second.close()])
await Promise.all(nodes.map((node) => node.close()))
