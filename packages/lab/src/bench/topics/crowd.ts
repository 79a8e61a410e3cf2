/** Prints the figures of `pnpm bench broadcast` for 64 nodes, which share this process. */
import { Effect } from "effect"
import { measure } from "../broadcast.ts"

const options = { nodes: 64, publishes: 200, size: 100, strategy: "direct-mail-with-repair", pause: 20 } as const

process.stdout.write(`${JSON.stringify(await Effect.runPromise(measure(options)))}\n`)
