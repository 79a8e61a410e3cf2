import { Effect, FileSystem, Schema } from "effect"
import * as Path from "node:path"
import { start } from "../../../../tests/support/processes.ts"

const Ready = Schema.fromJsonString(Schema.Struct({
  url: Schema.String,
  dashboard: Schema.String,
  nodes: Schema.Array(Schema.Struct({ name: Schema.String, pid: Schema.Int, url: Schema.optionalKey(Schema.String) }))
}))

/** Runs the command of `pnpm add-ons example:chat` until the scope closes, apart from other chats on this machine. */
export const startChat = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const dev = yield* start(
    Path.join(import.meta.dirname, "../../../../packages/cli/src/internal/main.ts"),
    ["dev", "--json", "--dashboard-port", "0", "-n", "3", Path.join(import.meta.dirname, "../main.ts")],
    { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
  )
  yield* Effect.addFinalizer(() => Effect.andThen(dev.signal("SIGINT"), dev.ended))
  const [line] = yield* dev.wrote(/^\{"_tag":"Ready".*\n/m)
  return yield* Schema.decodeEffect(Ready)(line)
})
