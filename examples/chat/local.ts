/** `pnpm example:chat`: starts `main.ts` three times, as you would in three terminals. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect } from "effect"
import * as Path from "node:path"
import { spawned } from "../spawned.ts"

const startFor = Effect.fnUntraced(function*(user: string) {
  const { wrote } = yield* spawned(user, [Path.join(import.meta.dirname, "main.ts")], { PORT: "0" })
  const [url] = yield* wrote(/http:\/\/\S+/)
  return `open ${url}/?user=${user}`
})

Effect.gen(function*() {
  const links = yield* Effect.forEach(["ada", "bob", "cleo"], startFor, { concurrency: 3 })
  yield* Console.log(`\n${links.join("\n")}\n\nEach page talks to another process. Ctrl-C ends all three.`)
  return yield* Effect.never
}).pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
