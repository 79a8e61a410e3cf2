import { Effect } from "effect"
import * as Path from "node:path"
import { startDevCluster } from "../../../../tests/support/devCluster.ts"

/** Runs the command of `pnpm add-ons example:chat` until the scope closes, apart from other chats on this machine. */
export const startChat = startDevCluster(Path.join(import.meta.dirname, "../main.ts"), 3).pipe(
  Effect.flatMap(({ url, ...cluster }) =>
    url === undefined ? Effect.die("The chat has started, but has no URL") : Effect.succeed({ ...cluster, url })
  )
)
