/** The operations with the built command `effect-gossip`, against the node of `withEffect.ts`. Each call starts a process. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import { run } from "../../../../tests/support/processes.ts"
import * as Inputs from "./inputs.ts"
import { hotKey, type Operations, repeatEffect as repeat, type Scale } from "./inputs.ts"

export const withCommand = (scale: Scale, cluster: string, command: string): Operations => {
  const ask = (...args: ReadonlyArray<string>) =>
    Effect.provide(run(process.execPath, [command, ...args, "--cluster", cluster]), NodeServices.layer)
  const route = JSON.stringify(Inputs.routeAt(scale))
  return {
    get: repeat((index) => ask("map", "get", "Values", hotKey(index))),
    set: repeat((index) => ask("map", "set", "Values", hotKey(index), route)),
    "set and delete": repeat(() =>
      Effect.andThen(ask("map", "set", "Values", "short", route), ask("map", "delete", "Values", "short"))
    ),
    size: repeat(() => ask("map", "list")),
    entries: repeat(() => ask("map", "export", "Entries")),
    entriesWithPrefix: repeat(() => ask("map", "export", "Entries", "--prefix", Inputs.prefixAt(1))),
    members: repeat(() => ask("members"))
  }
}
