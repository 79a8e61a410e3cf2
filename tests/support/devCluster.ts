import { Effect, FileSystem, Schema } from "effect"
import * as Path from "node:path"
import { root, start } from "./processes.ts"

const Ready = Schema.fromJsonString(Schema.Struct({
  /** Absent if the program serves no HTTP. */
  url: Schema.optionalKey(Schema.String),
  dashboard: Schema.String,
  nodes: Schema.Array(Schema.Struct({ name: Schema.String, pid: Schema.Int, url: Schema.optionalKey(Schema.String) }))
}))

/** Runs a program with `effect-gossip dev` until the scope closes, apart from other clusters on this machine. */
export const startDevCluster = Effect.fnUntraced(function*(main: string, nodes: number) {
  const fs = yield* FileSystem.FileSystem
  const dev = yield* start(
    Path.join(root, "packages/cli/src/internal/main.ts"),
    ["dev", "--json", "--dashboard-port", "0", "-n", String(nodes), main],
    { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
  )
  yield* Effect.addFinalizer(() => Effect.andThen(dev.signal("SIGINT"), dev.ended))
  const [line] = yield* dev.wrote(/^\{"_tag":"Ready".*\n/m)
  return yield* Schema.decodeEffect(Ready)(line)
})
